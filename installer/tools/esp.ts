import { mkdir, open, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ADDONS, addonOf, argumentsIn } from '../../mgmt/src/host/workarounds/kernel-arguments.rules.ts'
import { mounted } from '../../mgmt/src/system/disks/mount.ts'
import type { StepContext } from '../execute/tools.ts'
import type { StepOf } from '../plan.steps.ts'
import { copyBlocks } from './copy-blocks.ts'
import { findPartition } from './lsblk.ts'
import type { Medium } from './medium.ts'

/** A machine that needs the safe settings to boot the medium needs them to boot from its disk too. */
async function keepKernelArguments(esp: string): Promise<void> {
  const directory = join(esp, 'loader/addons')
  for (const name of argumentsIn(await readFile('/proc/cmdline', 'utf8')).map(addonOf)) {
    await mkdir(directory, { recursive: true })
    await writeFile(join(directory, name), await readFile(join(ADDONS, name)), { flush: true })
  }
}

/**
 * Copies the kernel to the ESP of an installation, where the boot loader finds it automatically, under its name on the
 * image's own ESP. No other file of a medium's ESP is copied, because its add-on makes a system live.
 */
export async function copyEsp(step: StepOf<'copyEsp'>, medium: Medium, context: StepContext): Promise<void> {
  const { path } = await findPartition(step.to)
  const name = `limiquantix_${medium.facts.version}.efi`
  await medium.withKernel(kernel =>
    mounted(path, { type: 'vfat' }, async target => {
      const kernels = join(target, 'EFI/Linux')
      await mkdir(kernels, { recursive: true })
      const fresh = join(kernels, name)
      await writeFile(fresh, '')
      await copyBlocks(kernel, fresh, step.bytes, context)
      await keepKernelArguments(target)
      await using directory = await open(kernels, 'r')
      await directory.sync()
    }),
  )
}
