import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { mounted } from '../../mgmt/src/system/disks/mount.ts'
import { exec } from '../../mgmt/src/system/exec.ts'
import { bootedThroughShim, secureBoot } from '../../mgmt/src/system/machine/firmware-trust.ts'
import { type BootChain, chooseBootChain } from '../boot-chain.ts'
import type { Tools } from '../execute/tools.ts'
import { findPartition } from './lsblk.ts'
import { formatEsp } from './mkfs.ts'

const SHIM = '/usr/lib/limiquantix/shim'
const DEADLINE = { timeoutMs: 120_000 }

const espOf = async (disk: string): Promise<string> => (await findPartition({ disk, label: 'esp' })).path

/** `bootctl install` on a mounted ESP, whose menu is then locked against editing the command line. */
async function bootctlInstall(dir: string, option: string): Promise<void> {
  // The entry token is requested in a form that is not written to /etc.
  const options = [`--esp-path=${dir}`, '--random-seed=no', '--entry-token=machine-id', option]
  await exec('bootctl', ['install', ...options], DEADLINE)
  await exec('/usr/lib/limiquantix/boot-menu', [dir])
}

/** Undefined when the ESP is damaged or has no boot loader. */
async function chainOn(esp: string): Promise<BootChain | undefined> {
  const read = async (dir: string) => {
    if (existsSync(join(dir, 'EFI/limiquantix/grubx64.efi'))) return 'shim'
    return existsSync(join(dir, 'EFI/systemd')) ? 'direct' : undefined
  }
  return await mounted(esp, { type: 'vfat', readOnly: true }, read).catch(() => undefined)
}

/** The steps that make a disk bootable. */
export function bootLoaderTools(): Pick<Tools, 'formatEsp' | 'installBootLoader' | 'registerBootEntry'> {
  /** By the UUID of the ESP, which a repair keeps and a new installation does not. */
  const previousChains = new Map<string, BootChain>()
  return {
    async formatEsp(step) {
      const { path, uuid } = await findPartition(step.partition)
      const chain = await chainOn(path)
      if (chain !== undefined) previousChains.set(uuid, chain)
      await formatEsp(step)
    },
    async installBootLoader({ disk }) {
      const { path, uuid } = await findPartition({ disk, label: 'esp' })
      const chain = chooseBootChain({
        medium: (await bootedThroughShim()) ? 'shim' : 'direct',
        hasSecureBoot: (await secureBoot()) === 'on',
        previous: previousChains.get(uuid),
      })
      await mounted(path, { type: 'vfat' }, async dir => {
        await bootctlInstall(dir, '--no-variables')
        if (chain === 'shim') await exec(SHIM, ['install', dir], DEADLINE)
      })
    },
    async registerBootEntry({ disk, title }) {
      const esp = await espOf(disk)
      if ((await chainOn(esp)) === 'shim') await exec(SHIM, ['register', esp, title], DEADLINE)
      else await mounted(esp, { type: 'vfat' }, dir => bootctlInstall(dir, `--efi-boot-option-description=${title}`))
    },
  }
}
