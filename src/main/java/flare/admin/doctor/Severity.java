package flare.admin.doctor;

/** The severity of a finding, in ascending order. */
public enum Severity {
    OK,
    /** The subject works, but is at risk. */
    WARN,
    /** The subject does not work, or the next failure that it should tolerate will lose data. */
    FAIL
}
