import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { InvalidRequest, parseJson, stringifyJson } from "troupe";

describe("JSON", () => {
  it("keeps every digit of whole numbers", () => {
    const text = '[9007199254740991,9007199254740992,-9223372036854775808,{"a":18446744073709551615}]';
    const parsed = parseJson(text);
    assert.deepEqual(parsed, [2 ** 53 - 1, 2n ** 53n, -(2n ** 63n), { a: 2n ** 64n - 1n }]);
    assert.equal(stringifyJson(parsed), text);
    assert.equal(parseJson("9007199254740993"), 9007199254740993n);
  });

  it("leaves strings, names and fractions with many digits alone", () => {
    const text = String.raw`{" 12345678901234567890":"\\\" 12345678901234567890\\","__proto__":[0.12345678901234567890,12345678901234567890.5,12345678901234567890e2]}`;
    assert.deepEqual(parseJson(`[${text},9007199254740993]`), [JSON.parse(text), 9007199254740993n]);
  });

  it("parses large floating-point numbers back as numbers, not as bigints", () => {
    for (const number of [2 ** 60, -1e20, 1e300, 5e-324]) assert.equal(parseJson(stringifyJson(number)), number);
  });

  it("writes what JSON.stringify writes", () => {
    const value = { at: new Date(0), gone: undefined, list: [null, true, -1.5, 'é\n"😀'], empty: Object.create(null) };
    assert.equal(stringifyJson(value), JSON.stringify(value));
  });

  it("refuses what JSON.stringify would lose", () => {
    const cycle = {};
    cycle.self = cycle;
    const values = [
      undefined,
      [undefined],
      NaN,
      [Infinity],
      new Map(),
      { a: new Set() },
      [new Uint8Array(1)],
      "\ud800",
    ];
    for (const value of [...values, cycle, { f() {} }, Promise.resolve()])
      assert.throws(() => stringifyJson(value), InvalidRequest);
  });
});
