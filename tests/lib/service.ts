import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import type { KeyObject } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { HeldOperation } from '../../mgmt/src/sim.ts'
import { freeClusterPorts, freePort } from '../../mgmt/src/testing/ports.ts'
import { allocatorSettings } from './allocator.ts'
import { ApiClient } from './api.ts'
import { saveArtifact } from './artifacts.ts'
import { inRepo } from './paths.ts'
import type { Release } from './releases.ts'
import { currentService, releasedService } from './service-bundle.ts'
import { until } from './wait.ts'

/**
 * Settings that only a host that can form a cluster needs: its own ports, and the programs that it starts itself here.
 */
async function clusterSettings() {
  const tools = execFileSync(inRepo('scripts/cluster-tools.sh'), { encoding: 'utf8' }).trim()
  return { ports: await freeClusterPorts(), tools }
}

export const PASSWORD = 'correct horse battery staple'

/** The UI in the image that `make test` has just built. */
export const PACKED_UI = process.env.PACKED && join(process.env.PACKED, 'usr/share/limiquantix/ui')

export interface SimOptions {
  seed?: number
  /** With it, the service manages one host of this name, which can form a cluster with others. Without it, three. */
  host?: string
  /** The names of the hosts that it manages, instead of those three. */
  hosts?: readonly string[]
  /** Announces itself and finds others. For one test file only: hosts of the same name have the same id. */
  discovery?: boolean
  /** The address that it listens on. */
  address?: string
  /** The network namespace that it runs in. */
  namespace?: string
  chaosPercent?: number
  validateResponses?: boolean
  /** Writes into its state before it starts for the first time. */
  prepare?: (stateDir: string) => Promise<void>
  /** The hosts run a live system, and the first one can be installed. */
  live?: boolean
  /** How long a host is away when it reboots; three times as long when it is switched off. */
  rebootMs?: number
  /** Public key that updates are verified with. */
  updateKey?: KeyObject
  /** Runs this release instead of the work tree. */
  release?: Release
  /** Alerts are checked as seldom as on a real host. */
  realIntervals?: boolean
  /** A module that is loaded into the process before the service. */
  preload?: string
}

/** The first release has no clusters, and rejects the settings that came with them. */
const FIRST_RELEASE: Release = '6198db09'

type Launch = (release: Release | undefined) => Promise<ChildProcess>

/**
 * The real service on simulated drivers, with the built UI and its own state directory. Its log becomes an artifact
 * when it is stopped.
 */
export class SimService {
  readonly url: string
  readonly stateDir: string
  private readonly host: string
  private readonly launch: Launch
  private child: ChildProcess | undefined
  private readonly log: string[] = []
  private ended = true

  private constructor(url: string, stateDir: string, launch: Launch, host = 'sim-host') {
    this.host = host
    this.url = url
    this.stateDir = stateDir
    this.launch = launch
  }

  /** Starts the process and waits until it responds. */
  private async run(release: Release | undefined): Promise<void> {
    const child = await this.launch(release)
    this.child = child
    this.ended = false
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', chunk => this.log.push(String(chunk)))
    child.on('exit', () => {
      this.ended = true
    })
    const isDecided = async () => this.ended || (await this.responds())
    await until('the simulated service responds', isDecided, { deadlineMs: 300_000, everyMs: 100 })
    if (this.ended) throw new Error(`the simulated service ended while it started:\n${this.log.join('')}`)
  }

  /**
   * Starts it and waits until it responds. `seed` is the initial number of VMs; `validateResponses` (on by default)
   * validates every response against its schema.
   */
  static async start(options: SimOptions = {}): Promise<SimService> {
    const stateDir = mkdtempSync(join(tmpdir(), 'lqx-sim-'))
    const { address = '127.0.0.1' } = options
    await options.prepare?.(stateDir)
    const port = await freePort()
    const config = join(stateDir, 'config.json')
    const updateKeyFile = join(stateDir, 'update.pub')
    if (options.updateKey) writeFileSync(updateKeyFile, options.updateKey.export({ type: 'spki', format: 'pem' }))
    const settings = {
      mode: 'sim',
      listen: { address, port, redirectPort: null },
      stateDir,
      runDir: join(stateDir, 'run'),
      poolDir: join(stateDir, 'pool'),
      uiDir: PACKED_UI ?? inRepo('build/ui'),
      updateKeyFile,
      logLevel: 'warn',
      validateResponses: options.validateResponses ?? true,
      cluster: { discovery: options.discovery ?? false, ...(options.host && (await clusterSettings())) },
      sim: {
        seed: options.seed ?? 40,
        chaos: options.chaosPercent ?? 0,
        live: options.live ?? false,
        realIntervals: options.realIntervals,
        rebootMs: options.rebootMs ?? 1_000,
        hosts: options.host ? [options.host] : options.hosts,
      },
    }
    const settingsOf = (release: Release | undefined) => {
      if (release === undefined) return settings
      // As on an appliance: with validation, a release would refuse to forward fields that a newer member has added.
      const { validateResponses: _, cluster, sim, ...common } = settings
      return release === FIRST_RELEASE ? { ...common, sim: { seed: sim.seed } } : { ...common, cluster, sim }
    }
    const args = ['serve', '--config', config, '--setup-code-file', join(stateDir, 'code-for-tests')]
    const node = inRepo('node_modules/.bin/node')
    // Each start would compile the same sources again, and with extra CAs parse all of the system's.
    const env = {
      ...process.env,
      ...allocatorSettings(),
      NODE_COMPILE_CACHE: inRepo('build/cache/node'),
      NODE_EXTRA_CA_CERTS: undefined,
    }
    const inside = options.namespace === undefined ? [] : ['ip', 'netns', 'exec', options.namespace]
    const launch: Launch = async release => {
      // As systemd does. The first release may open its socket there before it has created the directory.
      mkdirSync(settings.runDir, { recursive: true })
      writeFileSync(config, JSON.stringify(settingsOf(release)))
      const script = await (release === undefined ? currentService() : releasedService(release))
      const preload = options.preload === undefined ? [] : ['--import', options.preload]
      const [program = node, ...all] = [...inside, node, ...preload, script, ...args]
      return spawn(program, all, { env, stdio: ['ignore', 'pipe', 'pipe'] })
    }
    const service = new SimService(`https://${address}:${port}`, stateDir, launch, options.host)
    try {
      await service.run(options.release)
    } catch (error) {
      await service.stop()
      throw new Error(`the simulated service did not start:\n${service.log.join('')}`, { cause: error })
    }
    return service
  }

  private async responds(): Promise<boolean> {
    const api = await ApiClient.connect(this.url)
    return (await api.call('GET', '/healthz')).status === 200
  }

  get setupCode(): string {
    return readFileSync(join(this.stateDir, 'code-for-tests'), 'utf8').trim()
  }

  get pid(): number {
    return this.child?.pid ?? 0
  }

  /** Keeps an operation from completing until `look` has ended, however long the browser takes to show it. */
  async holding(operation: HeldOperation, look: () => Promise<void>): Promise<void> {
    const file = join(this.stateDir, `hold-${operation}`)
    writeFileSync(file, '')
    await look().finally(() => rmSync(file))
  }

  /** Completes the setup over the API and returns a logged-in client. */
  async setUp(): Promise<ApiClient> {
    const api = await ApiClient.connect(this.url)
    const body = { setupCode: this.setupCode, password: PASSWORD, hostName: this.host }
    const response = await api.call<{ csrfToken: string }>('POST', '/api/v1/setup', { body })
    if (response.status !== 200) throw new Error(`setup: ${response.status} ${response.bytes.toString()}`)
    api.adopt(response)
    return api
  }

  /** Ends the process, and keeps its state for `restart`. */
  async end(): Promise<void> {
    if (this.ended) return
    const ended = new Promise(resolve => this.child?.once('exit', resolve))
    this.child?.kill('SIGTERM')
    await ended
  }

  /** Starts the service of the work tree, or of a release, on the state that is stored. */
  async restart(release?: Release): Promise<void> {
    await this.end()
    await this.run(release)
  }

  /** Stops it and deletes its state. */
  async stop(): Promise<void> {
    await this.end()
    saveArtifact(`sim-service-${new URL(this.url).port}.log`, this.log.join(''))
    rmSync(this.stateDir, { recursive: true, force: true })
  }
}
