package holdfast.cli.inventory;

import holdfast.base.problem.ProblemsException;
import holdfast.base.yaml.Value;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.HostEntryFile;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.InventoryPlugins;
import holdfast.inventory.Login;
import holdfast.inventory.LoginFile;
import holdfast.inventory.discovery.Discovered;
import holdfast.remote.node.Target;
import holdfast.remote.remedy.EditException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Adds and removes hosts in inventory files. An edit that has any other effect on the inventory is reverted. */
record MemberEditor(Supplier<Inventory> reload) {

    private static final String ROUTE = "ansible_ssh_common_args";

    /** Adds a host after the last of its siblings, in the groups that they all have. */
    void add(String name, Map<String, String> variables, List<Host> siblings) throws EditException {
        Inventory before = reload.get();
        if (before.host(name).isPresent()) {
            throw new EditException("another host is already named %s", name);
        }
        HostEntryFile last = HostEntryFile.of(current(before, siblings.getLast()));
        last.entry().append(last.entry().siblingLines(Discovered.scalar(name), variables));
        Set<String> common = new HashSet<>(siblings.getFirst().groups());
        siblings.forEach(sibling -> common.retainAll(sibling.groups()));
        write(
                last,
                before,
                name,
                host -> host.filter(added -> common.equals(Set.copyOf(added.groups())))
                        .isPresent());
    }

    void remove(Host host) throws EditException {
        Inventory before = reload.get();
        HostEntryFile own = HostEntryFile.of(current(before, host));
        own.entry().remove();
        write(own, before, host.name(), Optional::isEmpty);
    }

    /** Moves a former member out of its cluster's group, with the login that it had there. */
    void makeStandalone(Host host) throws EditException {
        Inventory before = reload.get();
        HostEntryFile own = HostEntryFile.of(current(before, host));
        Map<String, String> variables = new LinkedHashMap<>();
        host.access().user().ifPresent(user -> variables.put("ansible_user", Discovered.scalar(user)));
        host.access().port().ifPresent(port -> variables.put("ansible_port", Integer.toString(port)));
        host.access().become().ifPresent(become -> variables.put("ansible_become", become.toString()));
        if (host.vars().get(ROUTE) instanceof Value.Scalar route
                && !host.access().isSecret(ROUTE)) {
            variables.put(ROUTE, Discovered.scalar(route.text()));
        }
        variables.keySet().removeIf(name -> !own.entry().get(name).equals(Optional.of("")));
        host.vars().keySet().stream()
                .filter(name -> name.matches("ring\\d_addr"))
                .forEach(name -> variables.put(name, ""));
        variables.forEach(own.entry()::set);
        String text = own.entry().withoutGroup().orElseThrow(() -> HostEntryFile.unsupported(own.file(), host.name()));
        write(
                own,
                text,
                before,
                host.name(),
                edited -> edited.filter(one -> Set.of("all", "ungrouped").containsAll(one.groups())
                                && login(one).equals(login(host)))
                        .isPresent());
    }

    private static List<?> login(Host host) {
        Target target = host.target(Login.NONE);
        return List.of(
                target.host(),
                target.port(),
                target.user(),
                target.privateKey(),
                target.become(),
                target.sshArguments(),
                host.access().sudoPassword().isPresent());
    }

    void move(Host host, String address, Map<String, String> variables) throws EditException {
        if (InventoryPlugins.isOutput(host.where())
                && host.target(Login.NONE).host().equals(address)) {
            // A plugin lists a new member by itself, so only the host key was missing.
            return;
        }
        Inventory before = reload.get();
        HostEntryFile own = HostEntryFile.of(current(before, host));
        if (variables.keySet().stream().anyMatch(name -> own.entry().get(name).isEmpty())) {
            throw HostEntryFile.unsupported(own.file(), host.name());
        }
        variables.forEach(own.entry()::set);
        write(
                own,
                before,
                host.name(),
                edited -> edited.map(one -> one.target(Login.NONE).host()).equals(Optional.of(address)));
    }

    /** A reinstalled node has neither the administrator accounts nor sudo until its first fix. */
    void logInAsRoot(Host host) throws EditException {
        Inventory before = reload.get();
        HostEntryFile own = HostEntryFile.of(current(before, host));
        if (own.entry().get("ansible_user").isEmpty()
                || own.entry().get("ansible_become").isEmpty()) {
            throw HostEntryFile.unsupported(own.file(), host.name());
        }
        own.entry().set("ansible_user", "root");
        own.entry().set("ansible_become", "");
        write(
                own,
                before,
                host.name(),
                edited -> edited.flatMap(one -> one.access().user()).equals(Optional.of("root")));
    }

    /** Returns where the user sets a variable of a host whose entry cannot be edited. */
    String place(Host host) {
        return InventoryPlugins.isOutput(host.where())
                ? LoginFile.ofHost(reload.get(), host).map(Object::toString).orElse("host_vars")
                : host.where().toString();
    }

    /** An earlier edit may have moved the entry. */
    private static Host current(Inventory inventory, Host host) throws EditException {
        return inventory
                .host(host.name())
                .orElseThrow(() -> new EditException("%s is no longer in the inventory", host.name()));
    }

    private void write(HostEntryFile file, Inventory before, String name, Predicate<Optional<Host>> isWanted)
            throws EditException {
        write(file, file.entry().text(), before, name, isWanted);
    }

    private void write(
            HostEntryFile file, String text, Inventory before, String name, Predicate<Optional<Host>> isWanted)
            throws EditException {
        try {
            file.edited().write(text);
            if (!hasOnly(before, name, isWanted)) {
                file.edited().restore(text);
                throw new EditException(
                        "the hosts or their groups are defined in more than one place, so one edit of %s is not enough",
                        file.file());
            }
        } catch (UsageError e) {
            throw new EditException("%s", e.why());
        }
    }

    private boolean hasOnly(Inventory before, String name, Predicate<Optional<Host>> isWanted) {
        try {
            Inventory after = reload.get();
            after.select();
            return isWanted.test(after.host(name)) && others(before, name).equals(others(after, name));
        } catch (ProblemsException e) {
            return false;
        }
    }

    private static List<?> others(Inventory inventory, String name) {
        return inventory.hosts().stream()
                .filter(host -> !host.name().equals(name))
                .map(host -> List.of(
                        host.target(Login.NONE), host.groups(), host.vars().keySet()))
                .toList();
    }
}
