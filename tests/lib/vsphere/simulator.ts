import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { Session } from '../../../mgmt/src/vmware/vsphere/session.ts'
import { inRepo } from '../paths.ts'

/** The password has characters that XML and HTTP Basic authentication have to encode. */
export const LOGIN = { user: 'import@vsphere.local', password: 'a<b&c "ü":1' }

/** Takes about 80 s of CPU time, the first time. */
export const buildVsphereSimulator = async (): Promise<string> =>
  (await promisify(execFile)(inRepo('scripts/vsphere-simulator.sh'))).stdout.trim()

export type Simulator = Awaited<ReturnType<typeof startSimulator>>

/** govmomi's simulator without our proxy, with a session in which tests act as VMware's administrator. */
export async function startSimulator(model: string, directory: string) {
  const child = spawn(await buildVsphereSimulator(), [model, LOGIN.user, LOGIN.password], {
    env: { TMPDIR: directory },
  })
  const log = text(child.stderr)
  const [line] = await Promise.race([once(child.stdout, 'data'), log.then(() => [])])
  if (line === undefined) throw new Error(`the vSphere simulator has ended: ${await log}`)
  const address = `${line}`.trim()

  const forward = (method: string, path: string, headers: OutgoingHttpHeaders, body?: string | Buffer) =>
    new Promise<IncomingMessage>((resolve, reject) => {
      request(`http://${address}${path}`, { method, headers }, resolve).on('error', reject).end(body)
    })
  const session = new Session({ address, fingerprint: '', hostAddresses: [], ...LOGIN }, async (_, wanted) => {
    const body = await forward(wanted.method, wanted.path, wanted.headers ?? {}, wanted.body)
    return { status: body.statusCode ?? 0, headers: body.headers, body, [Symbol.dispose]() {} }
  })
  async function close() {
    child.stdin.end()
    await log
  }
  return { forward, session, close }
}
