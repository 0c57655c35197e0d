// Tests the modules of the message pages that need neither a browser nor a cluster.
import assert from 'node:assert/strict';
import { test } from 'node:test';

const load = (name) =>
  import(`../../../../broker-service/src/main/resources/io/ottla/console/pages/messages/${name}.js`);
const { decodeUtf8, fromBase64, hexDump, readableText, sizeOf, toBase64 } = await load('bytes');
const { draftOf, emptyDraft, toRequest } = await load('draft');
const { indent, join, tokenize } = await load('json');
const { mergePage } = await load('merge');
const { formatPositions, parsePositions, parseStart } = await load('positions');
const { toLine, toRow } = await load('record');
const { TailWindow } = await load('tail-window');

const base64 = (data) => Buffer.from(data).toString('base64');

/** Runs a check with a seeded generator of whole numbers below a bound. A failure names the seed. */
async function forSeeds(seeds, check) {
  for (let seed = 1; seed <= seeds; seed++) {
    let state = Math.imul(seed, 0x9e3779b1);
    const below = (bound) => Math.floor(((state = (Math.imul(state, 1664525) + 1013904223) >>> 0) / 2 ** 32) * bound);
    try {
      await check(below, (choices) => choices[below(choices.length)]);
    } catch (cause) {
      throw new Error(`seed ${seed}`, { cause });
    }
  }
}

const EXACT_STRINGS = ['"a"', '""', '"\\ud800"', '"\\u00e9\\/\\n"', '"é 😀"', '"{[,:\\"]}"', '"\\\\"'];
const EXACT_SCALARS = [...EXACT_STRINGS, '9007199254740993', '1e400', '-0', '1.10', '2E-3', 'true', 'false', 'null'];

/** Returns the tokens of a random value, in which names may repeat. */
function randomTokens(below, pick, strings, scalars, depth = 0) {
  const kind = depth > 3 ? 0 : below(3);
  if (kind === 0) {
    return [pick(scalars)];
  }
  const members = Array.from({ length: below(4) }, (_, i) => [
    ...(i > 0 ? [','] : []),
    ...(kind === 1 ? [pick(strings), ':'] : []),
    ...randomTokens(below, pick, strings, scalars, depth + 1),
  ]);
  return [kind === 1 ? '{' : '[', ...members.flat(), kind === 1 ? '}' : ']'];
}

function isJson(text) {
  try {
    return JSON.parse(text) !== undefined;
  } catch {
    return false;
  }
}

test('formatting JSON changes only the white space', () =>
  forSeeds(500, (below, pick) => {
    const tokens = randomTokens(below, pick, EXACT_STRINGS, EXACT_SCALARS);
    const text = tokens.map((token) => pick(['', ' ', '\r\n\t']) + token).join('');
    const formatted = join(indent(tokenize(text).tokens));
    assert.deepEqual(
      tokenize(formatted).tokens.map((token) => token.text),
      tokens,
    );
  }));

test('the layout is that of JSON.stringify', () =>
  forSeeds(500, (below, pick) => {
    const value = JSON.parse(randomTokens(below, pick, EXACT_STRINGS, EXACT_SCALARS).join(''));
    assert.equal(join(indent(tokenize(JSON.stringify(value)).tokens)), JSON.stringify(value, null, 2));
  }));

test('the tokenizer accepts exactly what JSON.parse accepts', () =>
  forSeeds(5000, (below, pick) => {
    const valid = randomTokens(below, pick, EXACT_STRINGS, EXACT_SCALARS).join('');
    const at = below(valid.length + 1);
    const text = valid.slice(0, at) + pick(['', ...'{}[],:"\\-+.0eu \n\0\u00a0']) + valid.slice(at + below(3));
    assert.equal(tokenize(text).tokens !== undefined, isJson(text), text);
  }));

test('every prefix of a value is accepted as a truncated value', () =>
  forSeeds(100, (below, pick) => {
    const text = randomTokens(below, pick, EXACT_STRINGS, EXACT_SCALARS).join('');
    for (let length = 0; length <= text.length; length++) {
      assert.equal(join(tokenize(text.slice(0, length), true).tokens), text.slice(0, length));
    }
  }));

test('deep nesting neither overflows the stack nor multiplies the output', () => {
  const text = '['.repeat(50_000) + ']'.repeat(50_000);
  assert.ok(join(indent(tokenize(text).tokens)).length < 70 * text.length);
  assert.equal(tokenize('{"a":1,\n"b" 2}').errorAt, 12);
});

test('base64 is converted in both directions, and a prefix is decoded alone', () =>
  forSeeds(100, (below) => {
    const bytes = Uint8Array.from({ length: below(50) }, () => below(256));
    const limit = below(60);
    assert.equal(toBase64(bytes), base64(bytes));
    assert.equal(sizeOf(base64(bytes)), bytes.length);
    assert.deepEqual(fromBase64(base64(bytes), limit), bytes.slice(0, limit));
  }));

test('text is told apart from binary data', () => {
  assert.equal(decodeUtf8(Buffer.from('\ufeffé')), '\ufeffé');
  assert.equal(decodeUtf8(Buffer.from('aé').subarray(0, 2)), null);
  assert.equal(decodeUtf8(Buffer.from('aé').subarray(0, 2), true), 'a');
  assert.equal(readableText(Uint8Array.of(0, 0, 0, 65)), null);
  assert.equal(hexDump(Uint8Array.of(65, 0, 255), 2), '0000  41 00  A.\n0002  ff     .');
});

test('a row is small however large its record is', () => {
  const large = base64(Buffer.alloc(100_000));
  for (const part of [{ key: large }, { value: large }, { headers: Array(5000).fill({ key: '', value: null }) }]) {
    const row = toRow({ key: null, value: '', ...part });
    assert.ok(row.abridged && JSON.stringify(row).length < 1000);
  }
});

test('a line of NDJSON keeps the bytes of the value', () => {
  const valueOf = (data) =>
    /"value":(.*),"partition"/.exec(toLine({ key: null, value: base64(data), partition: 0 }))[1];
  assert.equal(valueOf('{"a":1e400,"a":1.10}'), '{"a":1e400,"a":1.10}');
  assert.equal(valueOf('[1,\n2]'), '"[1,\\n2]","value_encoding":"text"');
  assert.equal(valueOf('null'), '"null","value_encoding":"text"');
  assert.equal(valueOf([255]), '"/w==","value_encoding":"base64"');
});

test('a line of NDJSON names the encoding of a header that is not UTF-8', () => {
  const headers = ['é', [255], null].map((data) => ({ key: 'h', value: data && base64(data) }));
  const line = JSON.parse(toLine({ topic: 't', key: null, value: null, partition: 0, headers }));
  assert.deepEqual(line.headers, [headers[0], { ...headers[1], value_encoding: 'base64' }, headers[2]]);
});

test('starts and positions are parsed', () => {
  assert.deepEqual(parseStart('-100'), { kind: 'offset', value: -100 });
  assert.deepEqual(parseStart('2026-11-22T10:00Z'), { kind: 'time', value: Date.UTC(2026, 10, 22, 10) });
  assert.equal(parseStart('1.5'), null);
  assert.deepEqual([...parsePositions('0:57,12,5:8')].flat(), [0, 57, 1, 12, 5, 8]);
  assert.equal(formatPositions(parsePositions('5:8,0:57,1:12')), '0:57,12,5:8');
  assert.equal(parsePositions('0:x'), null);
});

test('pages have every record once, despite compaction, short responses and unordered timestamps', () =>
  forSeeds(200, async (below, pick) => {
    const logs = Array.from({ length: 1 + below(5) }, (_, partition) => {
      const beginning = below(10);
      let end = beginning;
      const rows = Array.from({ length: below(40) }, (_, i) => {
        end += pick([1, 1, 1, 1, 3, 1_000_000]);
        return { partition, offset: end - 1, timestamp: i + below(10), size: 1 };
      });
      return { partition, beginning, end: end + below(2), rows };
    });
    const [limit, fitting] = [1 + below(30), pick([1, 3, 1000])];
    const read = async (partition, offset, max) => {
      const remaining = logs[partition].rows.filter((row) => row.offset >= offset);
      const rows = remaining.slice(0, Math.min(max, fitting));
      return { rows, next: rows.length > 0 ? rows.at(-1).offset + 1 : logs[partition].end };
    };
    for (const backward of [false, true]) {
      const seen = [];
      let positions = new Map(logs.map((log) => [log.partition, backward ? log.end : log.beginning]));
      for (let more = true; more;) {
        const ranges = logs.map((log) => ({ ...log, at: positions.get(log.partition) }));
        const page = await mergePage(ranges, backward, limit, read);
        [positions, more] = backward ? [page.low, page.hasOlder] : [page.high, page.hasNewer];
        assert.ok(more ? page.rows.length === limit : page.rows.length <= limit);
        seen.push(...page.rows);
      }
      for (const { partition, rows } of logs) {
        assert.deepEqual(
          seen.filter((row) => row.partition === partition),
          backward ? rows.toReversed() : rows,
        );
      }
    }
  }));

test('a downloaded key of a topic with text keys is a string', () => {
  const key = (data, textKeys) => /"key":(.*),"value"/.exec(toLine({ key: base64(data), value: null }, textKeys))[1];
  assert.deepEqual([key('1.10', true), key('"a"', true), key('1.10', false)], ['"1.10"', '"\\"a\\""', '1.10']);
  assert.equal(key([255], true), '"/w==","key_encoding":"base64"');
});

const recordEvent = (offset, id) => ({ type: 'message', data: JSON.stringify({ offset, key: null, value: '' }), id });

test('a tail keeps the newest records, and counts those that it does not show', () => {
  const window = new TailWindow(3);
  window.publish(0);
  for (let offset = 0; offset < 1000; offset++) {
    window.add(recordEvent(offset, `${offset + 1}@id`));
  }
  window.publish(2000);
  assert.deepEqual(
    window.rows.map((row) => row.offset),
    [999, 998, 997],
  );
  assert.deepEqual([window.received, window.skipped, window.rates], [1000, 997, { received: 500, shown: 1.5 }]);
  window.publish(4000);
  assert.deepEqual(window.rates, { received: 0, shown: 0 });
});

test('a tail shows records without an id only once, although a new connection repeats them', () => {
  const window = new TailWindow(10);
  const position = (id) => ({ type: 'position', data: '{}', id });
  [recordEvent(0), position('1@id'), recordEvent(1)].forEach((event) => window.add(event));
  window.disconnect();
  assert.equal(window.lastId, '1@id');
  [position('1@id'), recordEvent(1), position('2@id')].forEach((event) => window.add(event));
  window.publish(0);
  assert.deepEqual(
    window.rows.map((row) => row.offset),
    [1, 0],
  );
});

test('a draft uses base64 for bytes that its controls would change', () => {
  const headers = [{ key: 'h', value: base64('a\nb'), value_encoding: 'base64' }];
  const draft = draftOf({ key: '', value: base64('a\r\nb'), headers });
  assert.deepEqual(JSON.parse(toRequest(draft).body).records, [{ key: '', value: base64('a\r\nb'), headers }]);
  assert.deepEqual([draft.key.encoding, draft.value.encoding, draft.headers[0].encoding], Array(3).fill('base64'));
});

test('an invalid draft names the control and the position', () => {
  const invalid = (changes) => () => toRequest({ ...emptyDraft(), ...changes });
  assert.throws(invalid({ value: { text: '{\n "a" 1}', encoding: 'json' } }), /line 2, column 6/);
  assert.throws(invalid({ tombstone: true, key: { text: '*', encoding: 'base64' } }), { control: 'key' });
  assert.throws(invalid({ tombstone: true, copies: '0' }), { control: 'copies' });
});

test('a text or binary request marks the JSON that a typed topic must encode', () => {
  const query = (key, value, typed) => toRequest({ ...emptyDraft(), key, value }, typed).query;
  const [text, binary] = ['text', 'base64'].map((encoding) => ({ text: '1234', encoding }));
  const indented = { text: '{ }', encoding: 'json' };
  assert.equal(query(text, indented, []), '');
  assert.equal(query(text, indented, ['key', 'value']), '?encode=value');
  assert.equal(query(binary, indented, ['key', 'value']), '?encode=value');
  assert.equal(query(text, binary, ['key', 'value']), '?encode=key');
});
