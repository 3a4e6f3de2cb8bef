package dev.pleach.browser.build;

import java.util.List;

/** The JavaScript function of a method with TeaVM's annotation {@code JSBody}. */
record JsBody(List<String> parameters, String script) {}
