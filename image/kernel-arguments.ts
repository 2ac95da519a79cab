/**
 * Signs an add-on for each kernel argument that a host can be given (adr/0133).
 *
 * usage: node kernel-arguments.ts STUB ROOT
 */
import { copyFile, mkdir, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ADDONS, addonOf, KERNEL_ARGUMENTS } from '../mgmt/src/host/workarounds/kernel-arguments.rules.ts'
import { writeAddon } from './addon.ts'

const [stub, root] = process.argv.slice(2)
if (stub === undefined || root === undefined) throw new Error('usage: node kernel-arguments.ts STUB ROOT')

await using scratch = await mkdtempDisposable(join(tmpdir(), 'lqx-addons-'))
await mkdir(join(root, ADDONS), { recursive: true })
for (const argument of Object.keys(KERNEL_ARGUMENTS)) {
  const name = addonOf(argument)
  await writeAddon(join(scratch.path, name), argument, stub)
  await copyFile(join(scratch.path, name), join(root, ADDONS, name))
}
