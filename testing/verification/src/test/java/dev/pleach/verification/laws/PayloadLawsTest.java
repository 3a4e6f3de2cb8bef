package dev.pleach.verification.laws;

import dev.pleach.testkit.laws.PayloadLaws;

/** Tests the laws of payload encoding. */
class PayloadLawsTest extends PayloadLaws {}
