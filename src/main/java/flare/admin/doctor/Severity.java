package flare.admin.doctor;

/** The severity of a finding, in ascending order. */
public enum Severity {
    OK,
    /** The subject works, but is at risk. */
    WARN,
    /** The subject does not work, or it will lose data in the next failure that it is supposed to tolerate. */
    FAIL
}
