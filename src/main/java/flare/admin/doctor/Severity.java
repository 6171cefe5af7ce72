package flare.admin.doctor;

/** The severity of a finding, in ascending order. */
public enum Severity {
    OK,
    /** The checked component works, but is at risk. */
    WARN,
    /** The checked component does not work, or has lost the fault tolerance that it should have. */
    FAIL
}
