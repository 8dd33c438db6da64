package holdfast.cli.options;

import holdfast.base.text.Reasons;
import holdfast.cli.console.EditedFile;
import holdfast.cli.console.UsageError;
import holdfast.inventory.Host;
import holdfast.inventory.HostEntryText;
import holdfast.inventory.InventoryPlugins;
import holdfast.remote.remedy.EditException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The entry of a host in an inventory file that holdfast may edit. */
public record HostEntryFile(EditedFile edited, HostEntryText entry) {

    public Path file() {
        return edited.path();
    }

    /**
     * Reads the file in which a host first appears.
     *
     * @throws EditException if the file or the layout of the entry does not allow a safe edit
     */
    public static HostEntryFile of(Host host) throws EditException {
        Path file = Path.of(host.where().file()).toAbsolutePath().normalize();
        if (InventoryPlugins.isOutput(host.where())) {
            throw new EditException("holdfast does not edit an inventory that uses a plugin");
        }
        if (!Files.isRegularFile(file) || Files.isExecutable(file)) {
            throw new EditException("%s is defined in a host list or an inventory script", host.name());
        }
        try {
            Path real = file.toRealPath();
            // Only root could preserve another owner in an atomic replacement.
            if (!Files.isWritable(real)
                    || !Files.isWritable(real.resolveSibling("."))
                    || !Files.getOwner(real).getName().equals(System.getProperty("user.name"))) {
                throw new EditException("%s is read-only or belongs to another user", file);
            }
            EditedFile edited = EditedFile.read(file);
            if (edited.text().startsWith("$ANSIBLE_VAULT")) {
                throw new EditException("%s is encrypted", file);
            }
            return new HostEntryFile(
                    edited,
                    HostEntryText.find(edited.text(), host.name(), host.where().line())
                            .orElseThrow(() -> unsupported(file, host.name())));
        } catch (IOException e) {
            throw new EditException("%s cannot be read: %s", file, Reasons.of(e));
        } catch (UsageError e) {
            throw new EditException("%s", e.why());
        }
    }

    public static EditException unsupported(Path file, String host) {
        return new EditException("the entry for %s in %s uses a format that holdfast cannot edit", host, file);
    }
}
