package flare.admin.json.user;

import java.util.List;

/** The steps of a login for one name, without the check of the password. The steps end with the first one that fails. */
public record LdapReport(boolean ok, List<Step> steps) {

    /** @param lines the results, or the error and its remedy */
    public record Step(String name, boolean ok, List<String> lines) {}
}
