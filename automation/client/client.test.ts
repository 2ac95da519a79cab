import { execFileSync } from 'node:child_process'
import { randomBytes, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { Client } from './client.ts'
import { type Access, originOf, settingsOf } from './settings.ts'
import { identify } from './tls.ts'
import { sendFile } from './upload.ts'

const directory = mkdtempSync(join(tmpdir(), 'lqx-client-'))
afterAll(() => rmSync(directory, { recursive: true }))
const [caFile, keyFile] = [join(directory, 'host.pem'), join(directory, 'host.key')]
const REQUEST = 'req -x509 -newkey ed25519 -nodes -subj /CN=host -addext subjectAltName=IP:127.0.0.1'
execFileSync('openssl', [...REQUEST.split(' '), '-out', caFile, '-keyout', keyFile], { stdio: 'ignore' })
const fingerprint = new X509Certificate(readFileSync(caFile)).fingerprint256

type Step = [status: number, body: unknown] | 'lose'
const refusal = (status: number, code: string, details = {}): Step => [status, { code, message: code, details }]

/** Responds with one step after the other, and repeats the last. */
async function host(...steps: Step[]) {
  const seen: (Pick<IncomingMessage, 'url' | 'headers'> & { body: Buffer })[] = []
  const server = createServer({ cert: readFileSync(caFile), key: readFileSync(keyFile) }, async (request, response) => {
    const step = steps[seen.length] ?? steps.at(-1) ?? 'lose'
    seen.push({ url: request.url, headers: request.headers, body: Buffer.concat(await request.toArray()) })
    if (step === 'lose') response.destroy()
    else response.writeHead(step[0], { 'content-type': 'application/json' }).end(JSON.stringify(step[1]))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const stop = () => server.close().closeAllConnections()
  onTestFinished(stop)
  return { url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, seen, stop }
}

const clientOf = (url: string, trust: Access = { fingerprint }, retryMs = 30_000) =>
  new Client(settingsOf({ url, token: 'secret', ...trust }, {}), { retryMs })

describe('trust', () => {
  it('accepts a CA file, a fingerprint in any usual form, or a key pin', async () => {
    const { url } = await host([200, 1])
    const pins = [fingerprint, fingerprint.replaceAll(':', '').toLowerCase(), (await identify(url)).keyPin]
    for (const trust of [{ caFile }, ...pins.map(fingerprint => ({ fingerprint }))]) {
      expect(await clientOf(url, trust).get('/vms')).toBe(1)
    }
  })

  it('sends nothing to any other server', async () => {
    const { url, seen } = await host([200, 1])
    const otherName = clientOf(url.replace('127.0.0.1', 'localhost'), { caFile })
    for (const client of [clientOf(url, {}), clientOf(url, { caFile, fingerprint: '0'.repeat(64) }), otherName]) {
      await expect(client.get('/vms')).rejects.toMatchObject({ code: 'untrusted' })
    }
    expect(seen).toEqual([])
  })

  it('takes addresses as users write them, but never plain HTTP', () => {
    expect(['alpha', '2001:db8::1', 'https://alpha:8443/vms'].map(originOf)).toEqual([
      'https://alpha',
      'https://[2001:db8::1]',
      'https://alpha:8443',
    ])
    expect(() => originOf('http://alpha')).toThrow('not the address of a host')
  })
})

describe('retries', () => {
  it('repeats a lost POST with the same key, and only on the same host', async () => {
    const [first, second] = [await host('lose', refusal(503, 'unavailable'), [201, 1]), await host([201, 2])]
    expect(await clientOf(`${first.url},${second.url}`).change('POST', '/vms', { body: {} })).toBe(1)
    expect([...new Set(first.seen.map(({ headers }) => headers['idempotency-key']))]).toEqual([expect.any(String)])
  })

  it('does not repeat what has no key', async () => {
    const { url, seen } = await host('lose')
    await expect(clientOf(url).request('POST', '/tokens', { once: true })).rejects.toMatchObject({
      afterLostResponse: true,
    })
    expect(seen).toHaveLength(1)
  })

  it('continues on the next host, and stays there', async () => {
    const [down, busy, up] = [await host(), await host(refusal(503, 'unavailable')), await host([200, 1])]
    down.stop()
    await expect(clientOf(down.url).get('/vms')).rejects.toMatchObject({ code: 'unreachable' })
    const client = clientOf(`${down.url}, ${busy.url}, ${up.url}`)
    expect([await client.get('/vms'), await client.get('/vms'), busy.seen.length]).toEqual([1, 1, 1])
    await expect(clientOf(busy.url, { caFile }, 50).get('/vms')).rejects.toMatchObject({ status: 503 })
  })

  it('waits for the task of a lost DELETE, and then takes 404 as success', async () => {
    const { url } = await host(
      'lose',
      refusal(423, 'locked', { taskId: 't' }),
      [200, { endedAt: 'now' }],
      refusal(404, 'not_found'),
    )
    expect((await clientOf(url).request('DELETE', '/vms/a')).status).toBe(204)
    await expect(clientOf(url).request('DELETE', '/vms/a')).rejects.toMatchObject({ status: 404 })
  })

  it('continues an upload where the host has stopped', async () => {
    const { url, seen } = await host('lose', refusal(409, 'offset_mismatch'), [200, { offset: 30 }], [204, undefined])
    const [file, bytes] = [join(directory, 'disk'), randomBytes(100)]
    writeFileSync(file, bytes)
    await sendFile(clientOf(url), { id: 'u', offset: 0, sizeBytes: 100 }, file)
    expect(seen.at(-1)).toMatchObject({ headers: { 'upload-offset': '30' }, body: bytes.subarray(30) })
  })
})

it('sends no dry run to a host that would carry it out', async () => {
  const [old, current] = [await host([200, { features: [] }]), await host([200, { features: ['dry-run'] }])]
  const requests = [['/vms?dryRun=true'], ['/vms', { query: { dryRun: true } }]] as const
  const client = clientOf(current.url)
  for (const [path, options] of requests) {
    await expect(clientOf(old.url).request('POST', path, options)).rejects.toThrow('does not support dry runs')
    await client.request('POST', path, options)
  }
  expect(old.seen.map(({ url }) => url)).toEqual(['/api/v1/', '/api/v1/'])
  expect(current.seen.map(({ url }) => url)).toEqual(['/api/v1/', '/api/v1/vms?dryRun=true', '/api/v1/vms?dryRun=true'])
})

it('follows pages', async () => {
  const { url, seen } = await host([200, { items: [1], nextPage: 'a&b' }], [200, { items: [2] }])
  expect(await clientOf(url).list('/api/v1/vms', { query: { tag: 'web' } })).toEqual([1, 2])
  expect(seen.at(-1)?.url).toBe('/api/v1/vms?tag=web&pageToken=a%26b')
})

it('throws the error of a failed task', async () => {
  const failed = { endedAt: 'now', status: 'failed', error: { code: 'no_space', message: 'Full.' } }
  const { url } = await host([202, { taskId: 't' }], [200, { endedAt: null }], [200, failed])
  await expect(clientOf(url).change('POST', '/vms')).rejects.toMatchObject({
    code: 'no_space',
    details: { taskId: 't' },
  })
})
