import { z } from 'zod'
import { Id, Timestamp } from '../core/api/common.schema.ts'

export const SelfTestCheck = z.strictObject({
  name: z.string().meta({ description: 'Identifies the check, such as `windows-guest`' }),
  title: z.string(),
  status: z.enum(['passed', 'warning', 'failed', 'skipped']),
  message: z.string().meta({ description: 'What was found, or why the check was skipped' }),
  remedy: z.string().nullable(),
})
export type SelfTestCheck = z.infer<typeof SelfTestCheck>

export const SelfTestResult = z.strictObject({
  startedAt: Timestamp,
  version: z.string().meta({ description: 'The version that the host was running' }),
  status: z.enum(['passed', 'warning', 'failed', 'incomplete']).meta({
    description: 'That of the worst check; incomplete while the test runs, and after it was cancelled or interrupted',
  }),
  checks: z.array(SelfTestCheck),
})
export type SelfTestResult = z.infer<typeof SelfTestResult>

export const HostSelfTest = z.strictObject({
  taskId: Id.nullable().meta({ description: 'The task of the self-test that is running' }),
  result: SelfTestResult.nullable().meta({ description: 'Of the latest self-test; null before the first one' }),
})
export type HostSelfTest = z.infer<typeof HostSelfTest>

/** A result for sharing: without serial numbers, addresses and host names. */
export const SelfTestReport = SelfTestResult.extend({
  hardware: z.record(z.string(), z.unknown()).meta({ description: 'Models, firmware versions and drivers' }),
})
export type SelfTestReport = z.infer<typeof SelfTestReport>

export const SelfTestRun = z.strictObject({
  guests: z.boolean().default(true).meta({ description: 'boot test VMs; false only reads the hardware' }),
  migration: z.boolean().default(true).meta({ description: 'live migrate a test VM to each other host, and back' }),
  networkId: Id.optional().meta({ description: 'network in which a test VM asks for an address; uplink when absent' }),
})
export type SelfTestRun = z.infer<typeof SelfTestRun>
