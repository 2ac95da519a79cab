import type { Requestor } from '../../core/api/ports.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { GuestCpu } from '../../model/members/member.kind.ts'
import type { Host, Virtualisation } from './host.schema.ts'

/** Hosts, for other features. */
export interface HostPort {
  hostName(hostId: string): string
  hostIds(): string[]
}

/** Names of hosts, for other features. */
export interface HostNamePort {
  /** Renames a host, by default this one. */
  setHostName(name: string, hostId?: string): Promise<void>
}

/** A host with its current state. */
export interface HostStatePort {
  /** Throws `not_found`, and `unavailable` until the host has responded. */
  get(hostId: string): { host: Host }
}

export interface HostPowerPort {
  act(hostId: string, action: 'reboot', confirmName: string, requestor: Requestor, force?: boolean): Promise<Task>
}

/** Capabilities of a host. */
export interface PlatformPort {
  virtualisation(hostId: string): Virtualisation
  /** The CPUs of each NUMA node; undefined until the host has responded. */
  cpuNodes(hostId: string): readonly string[] | undefined
  /** Read once, when it is first needed. Undefined without KVM, and after a failure, which is logged. */
  guestCpu(hostId: string): Promise<GuestCpu | undefined>
}
