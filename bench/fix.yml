# The two sshd login fixes as a playbook, for bench/fix. It has no rollback and no health check.
- hosts: all
  serial: 1
  become: true
  tasks:
    - name: Write the files that holdfast wrote
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: /etc/ssh/sshd_config.d/
        mode: "0644"
        validate: /usr/sbin/sshd -t -f %s
      with_fileglob: "{{ written }}/{{ inventory_hostname }}/etc/ssh/sshd_config.d/*"
    - name: Reload sshd
      ansible.builtin.service:
        name: ssh
        state: reloaded
    - name: Disconnect
      ansible.builtin.meta: reset_connection
    - name: Log in again
      ansible.builtin.ping:
