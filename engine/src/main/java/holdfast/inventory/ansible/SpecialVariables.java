package holdfast.inventory.ansible;

import java.util.Set;
import java.util.regex.Pattern;

/** The variables that have a meaning to Ansible: those it sets itself, and those an inventory sets for it. */
public final class SpecialVariables {

    /** Ansible's "magic variables" without the {@code ansible_} prefix. */
    private static final Set<String> MAGIC = Set.of(
            "environment",
            "group_names",
            "groups",
            "hostvars",
            "inventory_hostnames",
            "omit",
            "play_hosts",
            "playbook_dir",
            "role_name",
            "role_names",
            "role_path",
            "role_uuid",
            "vars");

    /** The {@code vars} of ansible-core's connection, become and shell plugins, without {@code ansible_}. */
    private static final Set<String> SETTINGS = Set.of(
            "admin_users",
            "async_dir",
            "become",
            "become_exe",
            "become_flags",
            "become_method",
            "become_pass",
            "become_password",
            "become_user",
            "command_timeout",
            "common_remote_group",
            "connect_timeout",
            "connection",
            "connection_user",
            "control_path",
            "control_path_dir",
            "facts_modules",
            "group_priority",
            "host",
            "host_key_checking",
            "module_compression",
            "network_os",
            "no_target_syslog",
            "password",
            "pipelining",
            "pkcs11_provider",
            "port",
            "private_key",
            "private_key_file",
            "private_key_passphrase",
            "remote_tmp",
            "runas_flags",
            "runas_pass",
            "runas_user",
            "scp_executable",
            "scp_extra_args",
            "scp_if_ssh",
            "sftp_batch_mode",
            "sftp_executable",
            "sftp_extra_args",
            "shell_allow_world_readable_temp",
            "shell_executable",
            "shell_type",
            "ssh_args",
            "ssh_common_args",
            "ssh_executable",
            "ssh_extra_args",
            "ssh_host",
            "ssh_host_key_checking",
            "ssh_pass",
            "ssh_password",
            "ssh_password_mechanism",
            "ssh_pipelining",
            "ssh_pkcs11_provider",
            "ssh_port",
            "ssh_private_key",
            "ssh_private_key_file",
            "ssh_private_key_passphrase",
            "ssh_retries",
            "ssh_timeout",
            "ssh_transfer_method",
            "ssh_use_tty",
            "ssh_user",
            "ssh_verbosity",
            "sshpass_prompt",
            "su",
            "su_exe",
            "su_flags",
            "su_pass",
            "su_user",
            "sudo",
            "sudo_exe",
            "sudo_flags",
            "sudo_pass",
            "sudo_user",
            "system_tmpdirs",
            "target_log_info",
            "timeout",
            "user");

    /** The variables of other connection plugins, and module interpreters. */
    private static final Pattern FAMILIES = Pattern.compile(
            "(aws_ssm|buildah|docker|httpapi|incus|kubectl|libssh|lxd|netconf|paramiko|persistent|podman|psrp|winrm)_\\w+"
                    + "|\\w+_interpreter");

    private static final String PREFIX = "ansible_";

    private SpecialVariables() {}

    /** Whether this is a connection or execution setting that an inventory can set. */
    public static boolean isSetting(String name) {
        String rest = name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : "";
        return SETTINGS.contains(rest) || FAMILIES.matcher(rest).matches();
    }

    /** Whether Ansible sets this variable at run time, like a fact, if the inventory does not. */
    public static boolean isRuntimeVariable(String name) {
        return MAGIC.contains(name) || (name.startsWith(PREFIX) && !isSetting(name));
    }
}
