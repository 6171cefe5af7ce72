package flare.metadata.codec;

import flare.metadata.wire.LifecycleRuleValue;
import flare.metadata.wire.LifecycleValue;
import flare.metadata.wire.TransitionValue;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRule.Expiration;
import flare.model.lifecycle.LifecycleRule.Filter;
import flare.model.lifecycle.LifecycleRule.Form;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
import flare.model.lifecycle.LifecycleRule.Transition;
import flare.model.lifecycle.LifecycleRules;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Converts lifecycle rules to and from Protocol Buffers. */
public final class LifecycleCodec {

    private LifecycleCodec() {}

    public static LifecycleValue encode(LifecycleRules rules) {
        LifecycleValue.Builder encoded = LifecycleValue.newBuilder().setMinimumSize(rules.minimumSize());
        rules.rules().forEach(rule -> encoded.addRules(encode(rule)));
        return encoded.build();
    }

    private static LifecycleRuleValue encode(LifecycleRule rule) {
        Filter filter = rule.filter();
        LifecycleRuleValue.Builder encoded = LifecycleRuleValue.newBuilder()
                .setId(rule.id())
                .setEnabled(rule.enabled())
                .setForm(filter.form().name())
                .addAllTags(ValueCodec.encode(filter.tags()).getTagsList())
                .setLoneMarkersOff(rule.expiredMarkersDisabled())
                .setAbortDays(rule.abortUploadsAfterDays().orElse(0));
        filter.prefix().ifPresent(encoded::setPrefix);
        filter.largerThan().ifPresent(encoded::setLargerThan);
        filter.smallerThan().ifPresent(encoded::setSmallerThan);
        rule.expiration().ifPresent(expiration -> {
            encoded.setExpireDays(expiration.days().orElse(0)).setExpireLoneMarkers(expiration.expiredMarkers());
            expiration.date().ifPresent(date -> encoded.setExpireMillis(date.toEpochMilli()));
        });
        rule.noncurrent()
                .ifPresent(noncurrent -> encoded.setNoncurrentDays(
                                noncurrent.days().orElse(0))
                        .setNewerKept(noncurrent.newerKept().orElse(0)));
        for (Transition action : rule.transitions()) {
            TransitionValue.Builder value = encoded.addTransitionsBuilder()
                    .setStorageClass(action.storageClass())
                    .setNoncurrent(action.noncurrent());
            action.days().ifPresent(value::setDays);
            action.date().ifPresent(date -> value.setDateMillis(date.toEpochMilli()));
            action.newerKept().ifPresent(value::setNewerKept);
        }
        return encoded.build();
    }

    public static LifecycleRules decode(LifecycleValue rules) {
        return new LifecycleRules(
                rules.getRulesList().stream().map(LifecycleCodec::decode).toList(), rules.getMinimumSize());
    }

    private static LifecycleRule decode(LifecycleRuleValue rule) {
        Map<String, String> tags = new LinkedHashMap<>();
        rule.getTagsList().forEach(tag -> tags.put(tag.getName(), tag.getValue()));
        Filter filter = new Filter(
                Form.valueOf(rule.getForm()),
                rule.hasPrefix() ? Optional.of(rule.getPrefix()) : Optional.empty(),
                tags,
                rule.hasLargerThan() ? Optional.of(rule.getLargerThan()) : Optional.empty(),
                rule.hasSmallerThan() ? Optional.of(rule.getSmallerThan()) : Optional.empty());
        boolean expires = rule.getExpireDays() != 0 || rule.hasExpireMillis() || rule.getExpireLoneMarkers();
        boolean noncurrent = rule.getNoncurrentDays() != 0 || rule.getNewerKept() != 0;
        return new LifecycleRule(
                rule.getId(),
                rule.getEnabled(),
                filter,
                expires
                        ? Optional.of(new Expiration(
                                number(rule.getExpireDays()),
                                rule.hasExpireMillis()
                                        ? Optional.of(Instant.ofEpochMilli(rule.getExpireMillis()))
                                        : Optional.empty(),
                                rule.getExpireLoneMarkers()))
                        : Optional.empty(),
                noncurrent
                        ? Optional.of(new Noncurrent(number(rule.getNoncurrentDays()), number(rule.getNewerKept())))
                        : Optional.empty(),
                number(rule.getAbortDays()),
                rule.getLoneMarkersOff(),
                rule.getTransitionsList().stream().map(LifecycleCodec::decode).toList());
    }

    private static Transition decode(TransitionValue action) {
        return new Transition(
                action.getStorageClass(),
                action.getNoncurrent(),
                action.hasDays() ? Optional.of(action.getDays()) : Optional.empty(),
                action.hasDateMillis() ? Optional.of(Instant.ofEpochMilli(action.getDateMillis())) : Optional.empty(),
                number(action.getNewerKept()));
    }

    private static Optional<Integer> number(int value) {
        return value == 0 ? Optional.empty() : Optional.of(value);
    }
}
