import { z } from 'zod'
import { KERNEL_ARGUMENTS } from './kernel-arguments.rules.ts'

const MAX_ENTRIES = 50

/** Values have no slash: some parameters name a program that the kernel runs. */
const ModuleOption = z
  .string()
  .trim()
  .max(500)
  .regex(/^\w[\w-]*\.\w[\w-]*=[\w,:.+-]+$/, 'use the form module.parameter=value, such as kvm.ignore_msrs=1')
const ModuleName = z
  .string()
  .trim()
  .regex(/^\w[\w-]{0,59}$/, 'enter the name of a kernel module, such as mei_me')

export const KernelConfig = z.strictObject({
  arguments: z
    .array(z.string().trim().max(100))
    .max(MAX_ENTRIES)
    .default([])
    .meta({ description: `Kernel arguments, out of: ${Object.keys(KERNEL_ARGUMENTS).join(', ')}` }),
  moduleOptions: z
    .array(ModuleOption)
    .max(MAX_ENTRIES)
    .default([])
    .meta({ description: 'Each as module.parameter=value' }),
  blockedModules: z
    .array(ModuleName)
    .max(MAX_ENTRIES)
    .default([])
    .meta({ description: 'Modules that are not loaded automatically' }),
})
export type KernelConfig = z.infer<typeof KernelConfig>

export const KernelSettings = z.strictObject({
  config: KernelConfig,
  state: z.strictObject({
    nextBoot: KernelConfig.nullable().meta({ description: 'What the next boot tries, once' }),
    pending: KernelConfig.nullable().meta({ description: 'What this boot tries; it waits for its confirmation' }),
    commandLine: z.string().meta({ description: 'The command line of the running kernel' }),
    problems: z.array(z.string()).meta({ description: 'Settings that are not in effect' }),
  }),
})
export type KernelSettings = z.infer<typeof KernelSettings>

export const KernelUpdate = z.strictObject({ config: KernelConfig })
export type KernelUpdate = z.infer<typeof KernelUpdate>
