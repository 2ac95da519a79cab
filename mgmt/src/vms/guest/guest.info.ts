import type { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import {
  AgentInfo,
  FileSystems,
  FreezeStatus,
  fileSystemsOf,
  HostNameReply,
  Interfaces,
  interfacesOf,
  OsInfo,
  TimeZone,
  Users,
  usersOf,
} from './agent.parse.ts'
import type { Ask } from './agent.ts'
import { clockOffsetOf } from './guest.clock.ts'
import type { Guest } from './guest.schema.ts'

const ABSENT: Guest = {
  agent: false,
  agentVersion: null,
  system: null,
  kernel: null,
  hostName: null,
  timeZone: null,
  clockOffsetSeconds: null,
  interfaces: [],
  users: [],
  frozen: false,
  fileSystems: [],
}

/** Queries everything that the agent reports. Systems may disable single commands. */
export async function readGuest(ask: Ask): Promise<Guest> {
  const info = await ask('guest-info', AgentInfo).catch((error: unknown) => {
    if (error instanceof ApiError) return undefined
    throw error
  })
  if (info === undefined) return ABSENT
  const maybe = async <T>(execute: string, reply: z.ZodType<T>) => await ask(execute, reply).catch(() => undefined)
  const os = await maybe('guest-get-osinfo', OsInfo)
  return {
    agent: true,
    agentVersion: info.version,
    system: os?.['pretty-name'] ?? os?.name ?? os?.id ?? null,
    kernel: os?.['kernel-release'] ?? null,
    hostName: (await maybe('guest-get-host-name', HostNameReply))?.['host-name'] ?? null,
    timeZone: (await maybe('guest-get-timezone', TimeZone))?.zone ?? null,
    clockOffsetSeconds: await clockOffsetOf(ask).catch(() => null),
    interfaces: interfacesOf((await maybe('guest-network-get-interfaces', Interfaces)) ?? []),
    users: usersOf((await maybe('guest-get-users', Users)) ?? []),
    frozen: (await maybe('guest-fsfreeze-status', FreezeStatus)) === 'frozen',
    fileSystems: fileSystemsOf((await maybe('guest-get-fsinfo', FileSystems)) ?? []),
  }
}
