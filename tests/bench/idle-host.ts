import { inRepo } from '../lib/paths.ts'
import { type Figure, figure } from './goals.ts'
import { measureInLab } from './in-lab.ts'

export const RESULT = inRepo('build/bench-idle.json')

/** Percent of one core. */
export interface Usage {
  /** Of all processes of the host but the guests' QEMUs. */
  host: number
  /** With the programs that it starts. */
  service: number
  libvirtd: number
  guests: number
}

/** What `idle-host.lab.ts` has measured. */
export interface IdleHost {
  seconds: number
  vms: number
  empty: Usage
  loaded: Usage
  /** The resident memory of the service, and the part of it that is not mapped from files. */
  memoryMiB: { resident: number; anonymous: number }
}

export function idleFigures({ seconds, vms, empty, loaded, memoryMiB }: IdleHost): Figure[] {
  const cpu = (key: string, what: string, { host, service }: Usage, atMost: number, more = '') => {
    const note = `over ${seconds} s; the service ${service.toFixed(2)} %${more}`
    return figure({ key, what, goal: `≤ ${atMost} % of a core`, unit: '%', note }, host, { atMost })
  }
  const others = `, libvirtd ${loaded.libvirtd.toFixed(2)} %; the halted guests, with their replies to libvirt, ${loaded.guests.toFixed(2)} %`
  const memory = {
    key: 'idle.memory',
    what: `memory of the service with those ${vms}`,
    goal: '≤ 200 MiB',
    unit: 'MiB',
    note: `resident, after it has created and started them; ${memoryMiB.anonymous.toFixed(0)} MiB of it anonymous`,
  }
  return [
    cpu('idle.empty', 'CPU of everything but the guests, without VMs', empty, 0.5),
    cpu('idle.loaded', `the same with ${vms} idle VMs, each with a disk and an adapter`, loaded, 3, others),
    figure(memory, memoryMiB.resident, { atMost: 200 }),
  ]
}

/** A host in a container that gets no requests. Needs root. */
export const benchIdleHost = async (): Promise<Figure[]> => idleFigures(measureInLab('idle-host', RESULT))
