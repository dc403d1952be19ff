// A sender that needs only Node.js 26: docs/clients/api.md explains each step.
//
//   node upload.mjs endpoints.json device.json enrol CODE
//   node upload.mjs endpoints.json device.json results|registrations ROWS.json
import { createPrivateKey, generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { rootCertificates } from "node:tls";

const ROWS_AT_ONCE = 500;

const readJSON = (file) => JSON.parse(readFileSync(file, "utf8"));
const [endpointsFile, deviceFile, command, argument] = process.argv.slice(2);
const province = readJSON(endpointsFile);
const nodes = Object.values(province.carriers).flatMap((carrier) => carrier.nucleic);
const ca = province.authority ? [province.authority, ...rootCertificates] : undefined;

/** Posts to one node. It throws if there is no answer, or if the answer is not the province's JSON. */
async function postTo(node, path, body, headers) {
  const request = (node.startsWith("https:") ? https : http).request(node + path, {
    method: "POST",
    headers: { "Content-Type": "application/json", ...headers },
    signal: AbortSignal.timeout(20_000),
    ca,
  });
  const [response] = await once(request.end(JSON.stringify(body)), "response");
  const retryAfter = Number(response.headers["retry-after"] ?? 1);
  return { status: response.statusCode, retryAfter, body: JSON.parse(await text(response)) };
}

/** Fails over until a node gives a final answer. The body is made anew for each attempt. */
async function post(path, makeBody, headers) {
  for (;;) {
    const answer = await postTo(nodes[0], path, makeBody(), headers).catch((error) => console.error(error.message));
    if (answer && answer.status !== 429 && answer.status < 500) return answer;
    nodes.push(nodes.shift());
    await sleep(1000 * (answer?.retryAfter ?? 1));
  }
}

function bodyOf({ status, body }) {
  if (status >= 300) throw new Error(`${body.code}: ${body.message}; ${body.fix}`);
  return body;
}

async function enrol(code) {
  const key = generateKeyPairSync("ed25519").privateKey.export({ format: "jwk" });
  writeFileSync(deviceFile, JSON.stringify({ key }), { flag: "wx", mode: 0o600 }); // the code works only once
  const publicKey = Buffer.from(key.x, "base64url").toString("base64");
  const { grant } = bodyOf(await post("/v1/access/enrolments", () => ({ code, key: publicKey })));
  writeFileSync(deviceFile, JSON.stringify({ grant, key }));
}

async function renew() {
  const { grant, key } = readJSON(deviceFile);
  const proof = () => {
    const at = new Date().toISOString();
    const signature = sign(null, Buffer.from(`qianma pass\n${grant}\n${at}`), createPrivateKey({ key, format: "jwk" }));
    return { grant, at, signature: signature.toString("base64") };
  };
  return bodyOf(await post("/v1/access/passes", proof)).pass;
}

/** Returns the lowest level of a batch, which has a receipt for each shard that took some of its rows. */
function levelOf({ receipt, receipts = [receipt] }) {
  return ["none", "committed", "replicated"].find((level) => receipts.some((r) => (r?.level ?? "none") === level));
}

let token;

/** Returns when both carriers hold every row of the batch that was not rejected. */
async function sendBatch(kind, rows) {
  const key = randomUUID();
  for (;;) {
    token ??= await renew();
    const headers = { Authorization: `Bearer ${token}`, "Idempotency-Key": key };
    const answer = await post(`/v1/${kind}/batch?ack=replicated&wait=5s`, () => ({ rows }), headers);
    if (answer.status === 401) {
      token = undefined;
    } else if (bodyOf(answer).rejected === rows.length || levelOf(answer.body) === "replicated") {
      return answer.body;
    }
    await sleep(1000);
  }
}

async function upload(kind, rows) {
  for (let first = 0; first < rows.length; first += ROWS_AT_ONCE) {
    const answer = await sendBatch(kind, rows.slice(first, first + ROWS_AT_ONCE));
    console.log(`${answer.accepted} accepted, ${answer.duplicate} duplicate, ${answer.rejected} rejected: ${levelOf(answer)}`);
    for (const { row, status, code } of answer.rows) console.log(`row ${first + row}: ${status} ${code ?? ""}`);
  }
}

await (command === "enrol" ? enrol(argument) : upload(command, readJSON(argument)));
