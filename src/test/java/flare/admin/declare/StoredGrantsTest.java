package flare.admin.declare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoredGrantsTest {

    @Test
    void readsALinkAsFeatureLevel13StoresIt() {
        assertThat(Grant.parse("LDAP_LINK/staff/cn=r/d,dc=example"))
                .isEqualTo(new Grant(Grant.Kind.LDAP_LINK, "staff", "cn=r/d,dc=example"));
    }
}
