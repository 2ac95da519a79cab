import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { s3Client } from '../../mgmt/src/backups/engine/backends/s3-client.ts'
import type { S3Location } from '../../mgmt/src/backups/engine/engine.driver.ts'
import { unpacked } from '../../mgmt/src/testing/debian-tools.ts'
import { freePort } from '../../mgmt/src/testing/ports.ts'
import { until } from './wait.ts'

export const UNLIMITED = { signal: new AbortController().signal, pace: async () => {} }
const INNER_PORTS = ['master', 'volume', 'filer'].flatMap(part => [`${part}.port`, `${part}.port.grpc`])

/** A lab has no way out, so its global setup calls this first. */
export const fetchS3Server = (): Promise<string> => unpacked('s3-server.sh')

/** SeaweedFS on the loopback interface, by plain HTTP. */
export async function startS3Server() {
  const program = await fetchS3Server()
  const directory = mkdtempSync(join(tmpdir(), 'lqx-s3-'))
  const [port, accessKeyId, secretAccessKey] = [await freePort(), 'backups', randomBytes(18).toString('base64')]
  const otherKeys = { accessKeyId: 'second-site', secretAccessKey: randomBytes(18).toString('base64') }
  const credentials = [{ accessKeyId, secretAccessKey }, otherKeys].map(keys => ({
    accessKey: keys.accessKeyId,
    secretKey: keys.secretAccessKey,
  }))
  const identities = [{ name: 'test', credentials, actions: ['Admin', 'Read', 'Write', 'List'] }]
  writeFileSync(join(directory, 's3.json'), JSON.stringify({ identities }))
  const args = [
    ...['-logtostderr', 'server', '-dir=.', '-ip=127.0.0.1', '-ip.bind=127.0.0.1', '-master.telemetry=false'],
    ...['-master.peers=none', '-master.volumeSizeLimitMB=200', '-volume.max=200', '-filer.localSocket=filer.sock'],
    ...['-s3', `-s3.port=${port}`, '-s3.port.iceberg=0', '-s3.config=s3.json', '-s3.localSocket=s3.sock'],
  ]
  for (const name of [...INNER_PORTS, 's3.port.grpc']) args.push(`-${name}=${await freePort()}`)
  const child = spawn(program, args, { cwd: directory, env: {}, stdio: ['ignore', 'ignore', 'pipe'] })
  let log = ''
  child.stderr.on('data', text => {
    log = `${log}${text}`.slice(-4000)
  })
  const closed = once(child, 'close')

  const stop = async () => {
    child.kill('SIGKILL')
    await closed
    rmSync(directory, { recursive: true, force: true })
  }
  const createBucket = async (bucket: string, { objectLock = false } = {}): Promise<S3Location> => {
    const address = { endpoint: `http://127.0.0.1:${port}`, region: 'us-east-1', bucket, prefix: '' }
    const location = { type: 's3' as const, ...address, accessKeyId, secretAccessKey }
    const headers = objectLock ? { 'x-amz-bucket-object-lock-enabled': 'true' } : {}
    await s3Client(location, UNLIMITED)('PUT', { headers, tolerate: [409] })
    return location
  }
  try {
    const stores = async () =>
      await s3Client(await createBucket('ready'), UNLIMITED)('PUT', { name: 'a', body: [randomBytes(4096)] })
    await until('the S3 server stores an object', stores, { deadlineMs: 100_000 })
  } catch (cause) {
    await stop()
    throw new Error(`the S3 server did not start: ${log}`, { cause })
  }
  return { port, accessKeyId, secretAccessKey, otherKeys, createBucket, stop }
}

export type S3Server = Awaited<ReturnType<typeof startS3Server>>
