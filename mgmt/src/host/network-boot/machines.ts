import { createHash, randomBytes } from 'node:crypto'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Machine, MachineFacts } from './pxe.schema.ts'
import type { PxeStore, StoredMachine } from './pxe.store.ts'

/** Machines without an answer file: a new one replaces the one that was seen first. */
const MAX_UNASSIGNED = 256
/** Machines with an answer file; they are never displaced. */
const MAX_ASSIGNED = 256
/** New machines per minute, so that a flood of forged addresses does not displace real ones. */
const NEW_PER_MINUTE = 60
/** How long a machine may fetch its answer file and send reports after it got the URL. */
export const TOKEN_MS = 4 * 60 * 60_000
const MESSAGE_LENGTH = 500

interface UnassignedMachine {
  facts: MachineFacts
  address: string
  at: string
  /** Time of its first request. */
  since: string
}

/** A report from the installer (installer/tools/webhook.ts). */
export interface InstallReport {
  event: 'started' | 'progress' | 'succeeded' | 'failed'
  percent: number
  message: string
}

const NOTHING: MachineFacts = { uuid: '', serial: '', manufacturer: '', product: '', asset: '' }
const hashOf = (token: string) => createHash('sha256').update(token).digest('hex')

/** The machines of one host: unassigned ones in memory, those with an answer file in the store. */
export function machineList(
  hostId: string,
  store: PxeStore,
  { onChange, now = Date.now }: { onChange: () => void; now?: () => number },
) {
  const unassigned = new Map<string, UnassignedMachine>()
  const assigned = new Map<string, StoredMachine>()
  const progress = new Map<string, number>()
  /** When the new machines of the last minute were listed. */
  let arrivals: number[] = []
  const time = () => new Date(now()).toISOString()

  const view = (mac: string): Machine => {
    const [own, seen] = [assigned.get(mac), unassigned.get(mac)]
    return {
      mac,
      status: own?.status ?? 'asked',
      hostName: own?.hostName ?? null,
      ...(seen?.facts ?? NOTHING),
      address: seen?.address ?? null,
      askedAt: seen?.at ?? null,
      changedAt: own?.changedAt ?? seen?.since ?? time(),
      percent: own?.status === 'installing' ? (progress.get(mac) ?? 0) : null,
      message: own?.message ?? null,
    }
  }
  const save = async (machine: StoredMachine) => {
    await store.putMachines(hostId, [machine])
    assigned.set(machine.mac, machine)
    onChange()
  }
  const isFlood = () => {
    arrivals = arrivals.filter(at => Math.abs(now() - at) < 60_000)
    if (arrivals.length >= NEW_PER_MINUTE) return true
    arrivals.push(now())
    return false
  }
  const byToken = (token: string): StoredMachine | undefined => {
    const hash = hashOf(token)
    return [...assigned.values()].find(each => each.token?.hash === hash && each.token.until > now())
  }

  return {
    async load() {
      for (const machine of await store.machines(hostId)) assigned.set(machine.mac, machine)
    },
    list: (): Machine[] => [...new Set([...unassigned.keys(), ...assigned.keys()])].map(view),
    hostNames: (except: ReadonlySet<string>): string[] =>
      [...assigned.values()].flatMap(({ mac, hostName }) => (hostName === null || except.has(mac) ? [] : [hostName])),

    /** True when it has, or had, an answer file. */
    isAssigned: (mac: string): boolean => assigned.has(mac),

    /** Records a request, and returns what the machine may do now. */
    async recordRequest(mac: string, facts: MachineFacts, address: string): Promise<StoredMachine | undefined> {
      const known = unassigned.get(mac)
      const own = assigned.get(mac)
      if (known !== undefined || own !== undefined || !isFlood()) {
        unassigned.delete(mac)
        unassigned.set(mac, { facts, address, at: time(), since: known?.since ?? time() })
        if (unassigned.size > MAX_UNASSIGNED) unassigned.delete(unassigned.keys().next().value ?? '')
        onChange()
      }
      // It has fetched its answer file before: the installation was interrupted, or its report was lost. The state of
      // its disk is unknown.
      if (own?.status === 'installing') {
        const message =
          'The machine rebooted before the result of its installation was reported. Check it, and assign an answer file again to retry.'
        await save({ ...own, status: 'failed', message, answers: null, token: null, changedAt: time() })
      }
      return assigned.get(mac)
    },

    /** Assigns answer files to machines, all or none. Throws `illegal_state` when there are too many. */
    async assign(machines: readonly { mac: string; hostName: string | null }[], answers: string): Promise<Machine[]> {
      const added = machines.filter(({ mac }) => !assigned.has(mac)).length
      if (assigned.size + added > MAX_ASSIGNED) {
        throw new ApiError('illegal_state', `${MAX_ASSIGNED} machines have answer files. Delete some first.`)
      }
      const rest = { format: 1, status: 'assigned', answers, message: null, changedAt: time(), token: null } as const
      const records = machines.map(({ mac, hostName }): StoredMachine => ({ ...rest, mac, hostName }))
      await store.putMachines(hostId, records)
      for (const record of records) assigned.set(record.mac, record)
      onChange()
      return records.map(({ mac }) => view(mac))
    },

    /** Creates a token for a machine with a pending answer file; the previous token becomes invalid. */
    async newToken(mac: string): Promise<string> {
      const own = assigned.get(mac)
      if (own === undefined) throw notFound('machine', mac)
      const token = randomBytes(32).toString('base64url')
      await save({ ...own, token: { hash: hashOf(token), until: now() + TOKEN_MS } })
      return token
    },

    /** Returns the answer file for a token; the machine then counts as installing. */
    async fetchAnswerFile(token: string): Promise<StoredMachine | undefined> {
      const own = byToken(token)
      if (own === undefined || own.answers === null) return undefined
      if (own.status === 'assigned') await save({ ...own, status: 'installing', changedAt: time() })
      return own
    },

    /** False when the token is invalid. */
    async report(token: string, { event, percent, message }: InstallReport): Promise<boolean> {
      const own = byToken(token)
      if (own === undefined || own.status !== 'installing') return false
      const said = message.replace(/[^\x20-\x7e\n]/g, '').slice(0, MESSAGE_LENGTH)
      progress.set(own.mac, percent)
      if (event === 'succeeded' || event === 'failed') {
        progress.delete(own.mac)
        const status = event === 'succeeded' ? 'installed' : 'failed'
        await save({ ...own, status, message: said, answers: null, token: null, changedAt: time() })
      } else onChange()
      return true
    },

    /** Throws `not_found`. */
    async forget(mac: string): Promise<void> {
      if (!unassigned.has(mac) && !assigned.has(mac)) throw notFound('machine', mac)
      if (assigned.has(mac)) await store.deleteMachine(hostId, mac)
      for (const list of [unassigned, assigned, progress]) list.delete(mac)
      onChange()
    },
  }
}

export type MachineList = ReturnType<typeof machineList>
