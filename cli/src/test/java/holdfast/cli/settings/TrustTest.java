package holdfast.cli.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrustTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`` | trust:~  - /srv/new~",
                "# mine~forks: 5 | # mine~forks: 5~trust:~  - /srv/new~",
                "trust: /a # work~forks: 5~ | trust:~  - /srv/new~  - /a # work~forks: 5~",
                "trust: [/a] # work~ | trust: [/srv/new, /a] # work~",
                "trust: []~ | trust: [/srv/new]~",
                "trust: # work~# first~- /a~ | trust: # work~- /srv/new~# first~- /a~",
                "trust:~    - /a~forks: 5~ | trust:~    - /srv/new~    - /a~forks: 5~",
                "trust:~forks: 5~ | trust:~  - /srv/new~forks: 5~"
            })
    void pathIsAddedAndCommentsAreKept(String before, String after) {
        assertThat(Trust.added(before.replace('~', '\n'), "/srv/new")).contains(after.replace('~', '\n'));
    }

    @Test
    void unsupportedLayoutIsNotEdited() {
        assertThat(Trust.added("{ trust: /a }\n", "/srv/new")).isEmpty();
        assertThat(Trust.added("trust:\n  /a\n", "/srv/new")).isEmpty();
    }
}
