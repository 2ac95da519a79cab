import { X509Certificate } from 'node:crypto'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { pollUntil, retry } from '../../core/lib/retry.ts'
import { sharedWork } from '../../core/lib/shared-work.ts'
import { failedWith, SourceError } from '../sources/source.errors.ts'
import type { SourceConfig } from '../sources/source.schema.ts'
import { DataObject, managedObject, Ref } from './data-object.ts'
import { Fault, isFault, localizedFault } from './faults.ts'
import type { Send, Server } from './https.ts'
import { envelope, type Fields, readEnvelope } from './soap.ts'

const OLDEST_API = '6.0'
const PAGE_OBJECTS = 100
const CLEANUP_MS = 20_000
/** The service waits for it when it stops. */
const LOGOUT_MS = 5_000
/** VMware locks an account after five wrong passwords, which the VMs of one wave would send within a second. */
const LOGIN_PAUSE_MS = 60_000
/** Consolidating a large disk takes hours. */
export const TASK_POLLS = { everyMs: 100, maxEveryMs: 2_000, forMs: 24 * 3_600_000 }

export interface Login {
  /** The `ServiceContent`. */
  content: DataObject
  /** The `UserSession`. */
  user: DataObject
  isVcenter: boolean
  apiVersion: string
  cookie: string
}

/** A session of the vSphere Web Services API. */
export class Session {
  readonly config: SourceConfig
  readonly send: Send
  #login: Login | undefined
  #rejected: { error: SourceError; until: number } | undefined
  readonly #loggingIn = sharedWork<Login>()

  constructor(config: SourceConfig, send: Send) {
    this.config = config
    this.send = send
  }

  async #post(
    { apiVersion, cookie }: Pick<Login, 'apiVersion' | 'cookie'>,
    method: string,
    fields: Fields,
    signal: AbortSignal,
  ) {
    const headers = {
      'content-type': 'text/xml; charset=utf-8',
      soapaction: `"urn:vim25/${apiVersion}"`,
      ...(cookie && { cookie }),
    }
    const body = envelope(method, fields)
    using response = await this.send(this.config, { lane: 'api', method: 'POST', path: '/sdk', headers, body }, signal)
    const { status } = response
    if (status > 500) throw new SourceError('unavailable', `${this.config.address} responds with HTTP ${status}.`)
    if (status !== 200 && status !== 500)
      throw new SourceError(
        'malformed',
        `${this.config.address} is not a vCenter or an ESXi host: /sdk responds with HTTP ${status}.`,
      )
    const result = await readEnvelope(response.body)
    if (result.name === 'Fault')
      throw new Fault(result.get('detail').children[0] ?? new DataObject(''), result.text('faultstring'))
    // Without a session, a request for properties succeeds, and reports each of them as missing.
    const expired = result
      .all('returnval.objects.missingSet.fault')
      .find(each => each.get('fault').type === 'NotAuthenticated')
    if (expired !== undefined) throw localizedFault(expired)
    return { result, cookie: response.headers['set-cookie']?.map(each => each.split(';')[0]).join('; ') ?? cookie }
  }

  async #logIn(signal: AbortSignal): Promise<Login> {
    if (this.#rejected && performance.now() < this.#rejected.until) throw this.#rejected.error
    const service = { _this: new Ref('ServiceInstance', 'ServiceInstance') }
    const greeting = await this.#post({ apiVersion: OLDEST_API, cookie: '' }, 'RetrieveServiceContent', service, signal)
    const content = greeting.result.get('returnval')
    const apiVersion = /^[\d.]+$/.exec(content.text('about.apiVersion'))?.[0] ?? OLDEST_API
    const { user: userName, password } = this.config
    const credentials = { _this: content.get('sessionManager').ref, userName, password, locale: 'en' }
    const { result, cookie } = await this.#post({ apiVersion, cookie: '' }, 'Login', credentials, signal).catch(
      error => {
        if (failedWith(error, 'login')) this.#rejected = { error, until: performance.now() + LOGIN_PAUSE_MS }
        throw error
      },
    )
    const isVcenter = content.text('about.apiType') === 'VirtualCenter'
    this.#login = { content, user: result.get('returnval'), isVcenter, apiVersion, cookie }
    return this.#login
  }

  async login(signal: AbortSignal): Promise<Login> {
    return this.#login ?? (await this.#loggingIn('', { signal, progress() {} }, all => this.#logIn(all.signal)))
  }

  /** Runs `work` once more, in a new session, if the session turns out to have expired. */
  async withLogin<T>(signal: AbortSignal, work: (login: Login) => Promise<T>): Promise<T> {
    const login = await this.login(signal)
    try {
      return await work(login)
    } catch (error) {
      if (!isFault(error, 'NotAuthenticated')) throw error
      if (this.#login === login) this.#login = undefined
      return await work(await this.login(signal))
    }
  }

  /** `target` is a managed object, or the name of one in the `ServiceContent`. */
  async callAs(
    login: Login,
    method: string,
    target: Ref | string,
    fields: Fields,
    signal: AbortSignal,
  ): Promise<DataObject> {
    const _this = typeof target === 'string' ? login.content.get(target).ref : target
    return (await this.#post(login, method, { _this, ...fields }, signal)).result
  }

  /** Resolves with what the method returns. */
  async call(method: string, target: Ref | string, fields: Fields, signal: AbortSignal): Promise<DataObject> {
    return (await this.withLogin(signal, login => this.callAs(login, method, target, fields, signal))).get('returnval')
  }

  /** Ends something that belongs to the session. A failure is ignored, because it also ends by itself after a while. */
  async release(method: string, target: Ref | string, withinMs = CLEANUP_MS): Promise<void> {
    if (this.#login) await this.callAs(this.#login, method, target, {}, AbortSignal.timeout(withinMs)).catch(() => {})
  }

  /** Throws unless all of these properties can be read. */
  async read(obj: Ref, pathSet: readonly string[], signal: AbortSignal): Promise<DataObject> {
    const specSet = { propSet: { type: obj.type, pathSet }, objectSet: { obj } }
    const result = await this.call('RetrievePropertiesEx', 'propertyCollector', { specSet, options: {} }, signal)
    if (!result.has('objects')) throw new SourceError('missing', `${obj.id} no longer exists in VMware.`)
    if (result.has('objects.missingSet')) throw localizedFault(result.get('objects.missingSet.fault'))
    return managedObject(result.get('objects'))
  }

  /** All objects of a type that the user can see. Only what `convert` returns is kept of each page. */
  list<T>(
    type: string,
    pathSet: readonly string[],
    convert: (object: DataObject) => T,
    signal: AbortSignal,
  ): Promise<T[]> {
    // Views and tokens belong to their session, so a new session starts from the first page.
    return this.withLogin(signal, async login => {
      const call = async (method: string, target: string, fields: Fields) =>
        (await this.callAs(login, method, target, fields, signal)).get('returnval')
      const container = login.content.get('rootFolder').ref
      const view = (await call('CreateContainerView', 'viewManager', { container, type, recursive: true })).ref
      try {
        const selectSet = { _type: 'TraversalSpec', type: 'ContainerView', path: 'view', skip: false }
        const specSet = { propSet: { type, pathSet }, objectSet: { obj: view, skip: true, selectSet } }
        let page = await call('RetrievePropertiesEx', 'propertyCollector', {
          specSet,
          options: { maxObjects: PAGE_OBJECTS },
        })
        for (const found: T[] = []; ;) {
          for (const content of page.all('objects')) {
            found.push(convert(managedObject(content)))
            await nextTurn()
          }
          if (page.text('token') === '') return found
          page = await call('ContinueRetrievePropertiesEx', 'propertyCollector', { token: page.text('token') })
        }
      } finally {
        await this.release('DestroyView', view)
      }
    })
  }

  /** Starts a task, and resolves with its result. */
  async task(method: string, target: Ref, fields: Fields, signal: AbortSignal): Promise<DataObject> {
    const { ref } = await this.call(method, target, fields, signal)
    const patiently = {
      everyMs: 1_000,
      attempts: 5,
      signal,
      when: (error: unknown) => failedWith(error, 'unavailable'),
    }
    const ended = async () => {
      const task = await retry(() => this.read(ref, ['info'], signal), patiently).catch(error => {
        // A server that has restarted has forgotten its tasks.
        throw failedWith(error, 'missing')
          ? new SourceError('unavailable', `VMware has lost the task ${method}.`)
          : error
      })
      return /^(success|error)$/.test(task.text('info.state')) && task.get('info')
    }
    const info = await pollUntil(ended, { ...TASK_POLLS, signal })
    if (info === undefined) throw new SourceError('busy', `The task ${method} is still running in VMware.`)
    if (info.text('state') === 'error') throw localizedFault(info.get('error'))
    return info.get('result')
  }

  /** An ESXi host of this vCenter. `vouched` is the object in which vCenter states the certificate of the host. */
  esxi(name: string, port: number | null, vouched: DataObject): Server {
    const chosen = this.config.hostAddresses.find(({ host }) => host.toLowerCase() === name.toLowerCase())
    const host = name.includes(':') ? `[${name}]` : name
    const pem = vouched.text('sslCertificate')
    return {
      address: chosen?.address ?? (port && port !== 443 ? `${host}:${port}` : host),
      fingerprint: pem.includes('BEGIN CERTIFICATE')
        ? new X509Certificate(pem).fingerprint256
        : vouched.text('sslThumbprint'),
    }
  }

  async close(): Promise<void> {
    await this.release('Logout', 'sessionManager', LOGOUT_MS)
    this.#login = undefined
  }
}
