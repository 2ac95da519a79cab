import { readFile } from 'node:fs/promises'
import { request } from 'node:https'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'

/** For simulated hosts on the loopback interface only. */
export const PASSWORD = 'development only'
const PATIENCE_MS = 600_000

export interface DevHost {
  name: string
  port: number
  /** Holds its setup code. */
  codeFile: string
}

interface Reply {
  status: number
  cookie: string
  body: {
    required?: boolean
    csrfToken?: string
    taskId?: string
    status?: string
    code?: string
    message?: string
    error?: { code: string; message: string } | null
  }
}

/** One request to the API of a simulated host, whose certificate is self-signed. */
function ask(
  port: number,
  method: string,
  path: string,
  headers: Record<string, string>,
  body?: object,
): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port, method, path: `/api/v1${path}`, rejectUnauthorized: false, agent: false }
    const sent = request(
      { ...options, headers: { 'content-type': 'application/json', ...headers } },
      async response => {
        let text = ''
        for await (const piece of response) text += String(piece)
        const cookie = response.headers['set-cookie']?.[0]?.split(';', 1)[0] ?? ''
        resolve({ status: response.statusCode ?? 0, cookie, body: text === '' ? {} : JSON.parse(text) })
      },
    )
    sent.on('error', reject)
    sent.end(body === undefined ? undefined : JSON.stringify(body))
  })
}

/** Resolves when the host responds, with its setup code if it has one. */
async function codeOf({ port, codeFile }: DevHost, signal: AbortSignal): Promise<string | undefined> {
  for (;;) {
    const status = await ask(port, 'GET', '/setup', {}).catch(() => undefined)
    // The file remains after the setup.
    if (status?.body.required === false) return undefined
    const code = status?.body.required ? (await readFile(codeFile, 'utf8').catch(() => '')).trim() : ''
    if (code !== '') return code
    await delay(250, undefined, { signal })
  }
}

/** The API of a host, as its administrator. */
function apiOf(port: number, login: Reply, signal: AbortSignal) {
  const headers = { cookie: login.cookie, 'x-csrf-token': login.body.csrfToken ?? '', 'if-match': '*' }
  async function call<T = Reply['body']>(method: string, path: string, body?: object): Promise<T> {
    const reply = await ask(port, method, path, headers, body)
    if (reply.status >= 400) throw new Error(`${method} ${path}: ${reply.body.message}`, { cause: reply.body.code })
    return reply.body as T
  }
  /** Reads until there is a value. On a busy computer, hosts are unavailable now and then. */
  async function until<T>(read: () => Promise<T | undefined>): Promise<T> {
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(PATIENCE_MS)])
    for (;;) {
      const value = await read().catch((error: NodeJS.ErrnoException) => {
        if (error.cause !== 'unavailable' && error.code !== 'ECONNRESET') throw error
      })
      if (value !== undefined) return value
      await delay(500, undefined, { signal: deadline })
    }
  }
  /** Sends a request, and waits for its task if it starts one. */
  async function run(method: string, path: string, body: object): Promise<void> {
    const { taskId } = await call(method, path, body)
    if (taskId === undefined) return
    const { error } = await until(async () => {
      const task = await call('GET', `/tasks/${taskId}`)
      return task.status === 'pending' || task.status === 'running' ? undefined : task
    })
    if (error) throw new Error(`${method} ${path}: ${error.message}`, { cause: error.code })
  }
  return { call, until, run }
}
export type DevApi = ReturnType<typeof apiOf>

/** Sets up the first host and adds the others, unless that was done in an earlier run. */
export async function formDevCluster(hosts: readonly DevHost[], signal: AbortSignal): Promise<DevApi | undefined> {
  const [first, ...others] = hosts
  if (first === undefined) return undefined
  const setupCode = await codeOf(first, signal)
  const login =
    setupCode === undefined
      ? await ask(first.port, 'POST', '/session', {}, { username: 'admin', password: PASSWORD })
      : await ask(first.port, 'POST', '/setup', {}, { setupCode, password: PASSWORD, hostName: first.name })
  // The user chose another password, and adds hosts in the browser.
  if (login.status !== 200) return undefined
  const api = apiOf(first.port, login, signal)
  for (const host of others) {
    const code = await codeOf(host, signal)
    if (code === undefined) continue
    await api.run('POST', '/cluster/members', { address: `127.0.0.1:${host.port}`, code })
  }
  return api
}

export const devHosts = (names: readonly string[], port: number, directory: string): DevHost[] =>
  names.map((name, index) => ({ name, port: port + index, codeFile: join(directory, name, 'setup-code.txt') }))
