package flare.admin.doctor;

/** The severity of a finding, in ascending order. */
public enum Severity {
    OK,
    /** The checked component works, but is at risk. */
    WARN,
    /** The checked component does not work, or would lose data in a failure that it is supposed to tolerate. */
    FAIL
}
