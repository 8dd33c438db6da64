# Written by holdfast for the check host.brute-force.
# zz-holdfast.local extends ignoreip, so it must be defined. Any other file overrides this value.
[DEFAULT]
ignoreip = 127.0.0.1/8 ::1
