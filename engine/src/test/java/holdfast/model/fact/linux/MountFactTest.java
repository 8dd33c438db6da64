package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MountFactTest {

    private static final GivenRows NODE =
            new GivenRows(new MountFact(), ">/tmp\n=\n>/var\n|ext4|/dev/sda2|rw,nosuid|ro,errors=remount-ro\n=\n");

    @Test
    void readOnlyFileSystemOverridesTheMountOption() {
        NODE.passes("{mount: /var, type: ext4, options: {contains: [ro, nosuid], not_contains: rw}}");
        assertThat(NODE.failure("{mount: /var, contains: nodev}")).contains("nodev");
    }

    @Test
    void directoryThatIsNoMountPointIsMissing() {
        assertThat(NODE.failure("{mount: /tmp, not_contains: exec}")).contains("/tmp is not a mount point");
    }
}
