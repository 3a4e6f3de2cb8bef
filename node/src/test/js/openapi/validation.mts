// Validates responses against openapi.json, and records which routes have succeeded.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { Middleware } from 'openapi-fetch';

const api = JSON.parse(readFileSync('openapi.json', 'utf8'));
// The published schemas allow future fields. Here, a field without a description is a fault.
for (const schema of Object.values<Record<string, unknown>>(api.components.schemas)) {
  if (schema.properties) schema.additionalProperties = false;
}
const ajv = new Ajv2020({ strict: false, formats: { int64: true } }).addSchema(api, 'api');

export const uncalledPaths = new Set(Object.keys(api.paths));

export const validation: Middleware = {
  async onResponse({ schemaPath, response }) {
    if (!response.ok) throw new Error(`${schemaPath} ${response.status} ${await response.text()}`);
    uncalledPaths.delete(schemaPath);
    if (!api.paths[schemaPath].post.responses[200].content['application/json']) return;
    assert.equal(response.headers.get('Content-Type'), 'application/json; charset=utf-8');
    const operation = `api#/paths/${schemaPath.replaceAll('/', '~1')}/post`;
    const text = await response.clone().text();
    const isValid = ajv.validate(`${operation}/responses/200/content/application~1json/schema`, JSON.parse(text));
    assert.ok(isValid, `${schemaPath} ${JSON.stringify(ajv.errors)} ${text}`);
  },
};
