package dev.pleach.testkit.tck;

import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The base class of all contract suites, which makes every failure message state the violated rule.
 */
@ExtendWith(RuleReportingExtension.class)
abstract class ContractSuite {}
