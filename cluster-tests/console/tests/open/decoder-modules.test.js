import assert from 'node:assert/strict';
import { test } from 'node:test';

const load = (name) =>
  import(`../../../../broker-service/src/main/resources/io/ottla/console/pages/messages/${name}.js`);
const { decode, DECODERS } = await load('decoders');
const { parseColumns, testedFields } = await load('fields');
const { toRow } = await load('record');

const text = (base64) => base64 && Buffer.from(base64, 'base64').toString();
const record = (value) => ({ key: null, value: Buffer.from(value).toString('base64') });
const decoded = (valueAs, hex) => decode(record(Buffer.from(hex.replaceAll(' ', ''), 'hex')), { valueAs });

test('each decoder returns exact JSON', () => {
  for (const [name, hex, json] of [
    ['integer', '7fffffffffffffff', '9223372036854775807'],
    ['integer', 'fffffffe', '-2'],
    ['float', '3dcccccd', '0.1'],
    ['float', '7ff8000000000000', '"NaN"'],
    ['uuid', '00112233445566778899aabbccddeeff', '"00112233-4455-6677-8899-aabbccddeeff"'],
    ['msgpack', '82 a161 cfffffffffffffffff 07 93c0c3ff', '{"a":18446744073709551615,"7":[null,true,-1]}'],
    ['msgpack', 'dc0004 d1ff00 d902c3b6 cb3ff8000000000000 de0000', '[-256,"ö",1.5,{}]'],
    ['msgpack', '92 c401ff d6ff00000001', '[{"base64":"/w=="},{"extension":-1,"base64":"AAAAAQ=="}]'],
    [
      'protobuf',
      '089601 12026869 1a020801 1a020802 2501000000',
      '{"1":150,"2":"hi","3":[{"1":1},{"1":2}],"4":"0x00000001"}',
    ],
    ['protobuf', '08ffffffffffffffffff01', '{"1":-1}'],
    ['id', '0000000007 7b7d', '{"schema_id":7,"payload":{}}'],
    ['id', '0000000007 02', '{"schema_id":7,"base64":"Ag=="}'],
    ['id-protobuf', '0000000007 00 0801', '{"schema_id":7,"payload":{"1":1}}'],
    ['id-protobuf', '0000000007 040200 0801', '{"schema_id":7,"payload":{"1":1}}'],
  ]) {
    assert.equal(text(decoded(name, hex).value_decoded), json, `${name} ${hex}`);
  }
});

test('a decoder names the cause of its failure', () => {
  assert.match(decoded('integer', '000000').value_decode_error, /is 3, but must be/);
  assert.match(decoded('msgpack', 'ddffffffff').value_decode_error, /ends too early/);
  assert.match(decoded('msgpack', '91'.repeat(50_000)).value_decode_error, /nested too deeply/);
  assert.match(decoded('msgpack', '0101').value_decode_error, /More data follows/);
});

test('any bytes result in either valid JSON or an error', () => {
  let state = 1;
  const byte = () => (state = Math.imul(state, 1664525) + 1013904223) >>> 24;
  for (let round = 0; round < 5000; round++) {
    const bytes = Array.from({ length: 1 + (round % 16) }, byte);
    for (const { name } of DECODERS) {
      const { value_decoded: json, value_decode_error: error } = decode(record(bytes), { valueAs: name });
      assert.doesNotThrow(() => error ?? JSON.parse(text(json)), `${name} ${bytes}`);
    }
  }
});

test('columns and the match come from the whole value, even if the row keeps only its start', () => {
  const value = `{"pad":"${'x'.repeat(9000)}","a":[{},{"b, c":9007199254740993}],"city":"K\\u00d6LN (1)","e":[]}`;
  const row = toRow(record(value), { columns: parseColumns('a[1]."b, c", value.a[0], e[0], a.b'), text: 'köln (' });
  assert.ok(row.abridged);
  assert.deepEqual(row.fields.map(text), ['9007199254740993', '{}', null, null]);
  assert.deepEqual([row.match.place, row.match.text], ['value', 'KÖLN (']);
  assert.deepEqual(testedFields('(value.a[0].b>1 or key ~ " value.x = 1") and value."c d" != 2'), ['a[0].b', '"c d"']);
});
