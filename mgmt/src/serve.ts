import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import { buildApp } from './app.ts'
import type { Config } from './config.ts'
import { createRedirectServer } from './core/http/redirect.ts'
import { readKind } from './core/kinds/kind-reader.ts'
import { checkStore } from './core/kinds/raw-records.ts'
import { createLog } from './core/lib/log.ts'
import { pollUntil } from './core/lib/retry.ts'
import { stopInOrder } from './core/lib/stop-in-order.ts'
import { version } from './core/lib/version.ts'
import { createDeps, type Deps } from './deps.ts'
import { createSupervisor } from './host/health/index.ts'
import {
  type ConsoleFacts,
  consoleText,
  createConsoleService,
  listenForConsole,
  showStartFailure,
  startConsoleWriter,
} from './menu/index.ts'
import { poolKind } from './storage/storage.kind.ts'
import { collectBuffersEarly, heapTrimmer, suitHeapTo } from './system/garbage-collection.ts'
import { runUnit, stopWaitingForJobs } from './system/systemd/systemctl.ts'
import { notify, readSupervision } from './system/systemd/systemd-notify.ts'

/** Milliseconds after which the service accepts requests although a feature is still starting. */
const START_WAIT_MS = 30_000
/** Milliseconds after which the process exits although something is still stopping. */
const STOP_TIMEOUT_MS = 30_000
const TRIM_MS = 30_000

/** The current content of the console. `phase` is the state of the service only. */
export function consoleFacts(deps: Deps, phase: () => ConsoleFacts['state']): () => ConsoleFacts {
  const sim = deps.config.mode === 'sim'
  return () => {
    const state = phase()
    const host = deps.features.hosts.service.list().find(host => host.id === deps.core.hostId)
    return {
      version: deps.version,
      hostName: deps.hostName(),
      live: host?.state.live ?? false,
      state: state === 'ready' && deps.health.lastStatus() === 'degraded' ? 'degraded' : state,
      mirror: deps.features.mirror.service.stateOf(deps.core.hostId),
      rolledBack: deps.features.updates.service.rolledBackVersion(deps.core.hostId),
      // Addresses of the interfaces and the uplink; the gateway address of a NAT network does not count.
      addresses: sim ? [deps.config.listen.address] : (host?.state.addresses ?? []),
      port: deps.config.listen.port,
      // It may still change until the service accepts connections.
      fingerprint: state === 'starting' ? undefined : deps.certificate.describe().fingerprint256,
      setupCode: deps.setupCode(),
      joinCode: deps.setupCode() === undefined ? deps.features.cluster.service.joining.code()?.code : undefined,
      cpuPercent: host?.state.usage.cpuPercent ?? 0,
      memoryUsedBytes: host?.state.usage.memoryUsedBytes ?? 0,
      memoryBytes: host?.state.memoryBytes ?? 0,
    }
  }
}

/** What the menu on tty1 and the serial port can use. */
function consoleService(deps: Deps, facts: () => ConsoleFacts) {
  const { features, core, auth, tokens } = deps
  return createConsoleService(
    {
      hostId: core.hostId,
      hostName: deps.hostName,
      text: () => consoleText(facts()),
      health: async () => (await deps.health.summary()).status,
      runningVms: async () =>
        (await features.vms.service.views()).filter(({ state }) => state.power === 'running').length,
      poolNames: async () =>
        Object.fromEntries((await readKind(core.store, poolKind).list()).map(({ id, name }) => [id, name])),
      resetPassword: password => auth.resetPassword(password),
      async revokeTokens() {
        for (const { id } of tokens.list()) await tokens.delete(id)
      },
      management: features.management.service,
      cluster: {
        async stuck() {
          const { name, readOnlyReason } = await features.cluster.service.get()
          return readOnlyReason === null ? undefined : name
        },
        continueAlone: features.cluster.service.continueAlone,
      },
      firewall: features.firewall.service,
      keyboard: features.keyboard.service,
      changes: features.changes.service,
      task: id => core.tasks.get(id),
      selfTest: features.selfTest.service,
      support: features.support.service,
      updates: features.updates.service,
    },
    deps.audit,
  )
}

/** Resolves with the first signal to stop. */
const endSignal = (): Promise<NodeJS.Signals> =>
  new Promise(resolve => {
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => resolve(signal))
  })

function announce(deps: Deps, log: Logger): void {
  const { address, port } = deps.config.listen
  const url = `https://${address === '::' ? deps.hostName() : address}:${port}`
  log.info({ url, version: deps.version, mode: deps.config.mode }, 'listening')
  if (deps.config.mode !== 'sim') return
  const code = deps.setupCode()
  process.stdout.write(`${url}\n${code === undefined ? 'set up: log in as admin' : `Setup code: ${code}`}\n`)
}

const HEALTH_POLL_MS = 2_000

/**
 * Waits until all health checks succeed, and then tells `limiquantix-healthy.service`, which confirms a new version.
 */
async function reportHealthy(deps: Deps, signal: AbortSignal): Promise<void> {
  await pollUntil(async () => (await deps.health.summary()).status === 'ok', { everyMs: HEALTH_POLL_MS, signal })
  await writeFile(join(deps.config.runDir, 'healthy'), '')
}

/** What takes longer is reported by its own unit, and tried again by the features that need it. */
const NETWORK_MS = 120_000

/** Bridges, interfaces and their configuration: the process starts beside them (limiquantixd.service). */
const untilNetwork = async (log: Logger): Promise<void> =>
  await runUnit('limiquantix-network.target', NETWORK_MS).catch(error =>
    log.warn({ err: error }, 'starting without the network'),
  )

interface ServeOptions {
  setupCodeFile?: string | undefined
}

/** Runs the service until it gets a signal to stop. If it cannot start, the console says why. */
export async function serve(config: Config, options: ServeOptions): Promise<void> {
  const untilStopped = await start(config, options).catch(async error => {
    // The caller logs the first error, which is the one that matters.
    await showStartFailure(config, version, error).catch(() => {})
    throw error
  })
  await untilStopped()
}

async function start(config: Config, { setupCodeFile }: ServeOptions): Promise<() => Promise<void>> {
  const log = createLog(config.logLevel)
  // A stray rejection is a bug, but ending the process for it could keep a host from ever starting.
  process.on('unhandledRejection', err => log.error({ err }, 'a failure was not handled'))
  const ended = endSignal()
  const network = async () => config.mode === 'appliance' && (await untilNetwork(log))
  const deps = await createDeps(config, log, network)
  const supervision = readSupervision(process.env, process.pid)
  const supervisor = createSupervisor({
    watchdogMs: supervision.watchdogMs,
    send: assignments => notify(supervision, assignments),
    selfCheck: async () => await checkStore(deps.core.store),
    log,
  })
  let state: ConsoleFacts['state'] = 'starting'

  const app = await buildApp(deps, await deps.certificate.load())
  const facts = consoleFacts(deps, () => state)
  const consoleWriter = startConsoleWriter({
    path: join(config.runDir, 'console.txt'),
    facts,
    workers: deps.core.workers,
  })
  const closeConsole = await listenForConsole(join(config.runDir, 'console.sock'), consoleService(deps, facts), err =>
    log.error({ err }, 'a console request failed'),
  )
  // The routes are compiled while the network comes up.
  await Promise.all([network(), app.ready()])
  await Promise.race([deps.start(), delay(START_WAIT_MS, undefined, { ref: false })])

  await deps.certificate.complete()

  const { port, redirectPort } = config.listen
  // Without IPv6 in the kernel it cannot listen on "::".
  const address = isIPv6(config.listen.address) && !existsSync('/proc/net/if_inet6') ? '0.0.0.0' : config.listen.address
  await app.listen({ host: address, port })
  const redirect =
    redirectPort === null
      ? undefined
      : createRedirectServer(port, deps.challenges.response).listen(redirectPort, address)
  redirect?.on('error', error => log.warn({ err: error }, 'plain HTTP is not redirected'))
  const code = deps.setupCode()
  if (setupCodeFile !== undefined && code !== undefined) await writeFile(setupCodeFile, `${code}\n`, { mode: 0o600 })
  state = 'ready'
  await consoleWriter.refresh()
  await supervisor.ready('answering')
  if (config.mode === 'appliance') {
    collectBuffersEarly()
    deps.core.workers.add('free-memory', { title: 'Releasing unused memory', everyMs: TRIM_MS, run: heapTrimmer() })
  }
  deps.core.workers.add('heap-size', {
    title: 'Adapting the memory of the service to the number of VMs',
    everyMs: TRIM_MS,
    atOnce: true,
    run: () => suitHeapTo(deps.features.vms.service.records().length),
  })
  announce(deps, log)
  const proving = new AbortController()
  reportHealthy(deps, proving.signal).catch(error => {
    if (!proving.signal.aborted) log.warn({ err: error }, 'health was not announced')
  })

  return async () => {
    const signal = await ended
    log.info({ signal }, 'stopping')
    stopWaitingForJobs()
    proving.abort()
    state = 'stopping'
    setTimeout(() => process.exit(1), STOP_TIMEOUT_MS).unref()
    await Promise.all([supervisor.stopping(), consoleWriter.refresh()])
    redirect?.close()
    await stopInOrder({ console: closeConsole, https: () => app.close(), banner: () => consoleWriter.close() }, log)
    await deps.close()
  }
}
