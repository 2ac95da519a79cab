import { join } from 'node:path'
import { readLuks } from '../../system/disks/luks.ts'
import { makeDirectory, readText, remove, replaceFile } from '../../system/files/files.ts'
import {
  builderCertificate,
  firmwareTrusts,
  kernelWasMeasured,
  secureBoot,
  shimState,
  tpmRegister,
  tpmVersion,
} from '../../system/machine/firmware-trust.ts'
import { readOptionRoms } from '../../system/machine/option-roms.ts'
import { runUnit } from '../../system/systemd/systemctl.ts'
import { KeyError, type SecurityDriver, type SecurityFacts } from './security.driver.ts'
import type { HostSecurity } from './security.schema.ts'

export interface LinuxSecurityOptions {
  /** Directory, in memory, for secrets to `limiquantix-keys@.service` and for its results. */
  runDir: string
  /** Directory in which the initrd records how it unlocked each volume. */
  openedDir?: string
  /** The certificate that the image is signed with. */
  certificate?: string
  run?: (change: 'bind-tpm' | 'renew-recovery-key' | 'confirm-recovery-key') => Promise<void>
  enrol?: () => Promise<void>
}

/** Key derivation is slow by design: many seconds for several volumes on an emulated CPU. */
const CHANGE_MS = 300_000
/** The boot loader is written first, maybe to a busy disk. */
const ENROL_MS = 180_000
/** TPM registers (PCRs) that identify the booted system, as used by systemd. */
const REGISTERS = [4, 7, 11]

type Volume = HostSecurity['volumes'][number]

async function readTpm(): Promise<HostSecurity['tpm']> {
  const version = await tpmVersion()
  if (version === undefined) return null
  const values = await Promise.all(REGISTERS.map(async index => ({ index, sha256: await tpmRegister(index) })))
  return { version, registers: values.flatMap(({ index, sha256 }) => (sha256 ? [{ index, sha256 }] : [])) }
}

async function readSystem(file: string): Promise<SecurityFacts['system']> {
  const [certificate, measured] = await Promise.all([builderCertificate(file), kernelWasMeasured()])
  if (certificate === undefined) return { signedBy: null, enrolled: false, measured }
  const { subject, fingerprint256 } = certificate
  const [enrolled, shim] = await Promise.all([firmwareTrusts(certificate), shimState(certificate)])
  return { signedBy: { subject, fingerprint256 }, enrolled, shim, measured }
}

/** This machine. A separate unit changes the keys, because the service has no write access to disks. */
export function createLinuxSecurityDriver(options: LinuxSecurityOptions): SecurityDriver {
  const {
    runDir,
    openedDir = '/run/limiquantix-unlock',
    certificate = '/usr/lib/limiquantix/secure-boot.crt',
  } = options
  const run = options.run ?? (change => runUnit(`limiquantix-keys@${change}.service`, CHANGE_MS))
  const enrol = options.enrol ?? (() => runUnit('limiquantix-enrol-keys.service', ENROL_MS))
  const dir = join(runDir, 'keys')
  const [secretFile, problem, recoveryKeyFile] = ['secret', 'problem', 'recovery-key'].map(name => join(dir, name)) as [
    string,
    string,
    string,
  ]

  const volume = async (name: Volume['name']): Promise<Volume> => {
    const header = await readLuks(`/dev/disk/by-partlabel/${name}`)
    if (header === undefined) return { name, encrypted: false, openedBy: null, keys: [], tpmPcrs: [] }
    const how = (await readText(join(openedDir, name)))?.trim()
    const openedBy = how === 'tpm' || how === 'typed' ? how : null
    return { name, encrypted: true, openedBy, keys: header.slots.map(({ kind }) => kind), tpmPcrs: header.tpmPcrs }
  }

  const change = async (what: Parameters<typeof run>[0], secret: string | null): Promise<string> => {
    await makeDirectory(dir, 0o700)
    try {
      for (const path of [secretFile, problem, recoveryKeyFile]) await remove(path)
      if (secret !== null) await replaceFile(secretFile, secret, 0o600)
      await run(what)
      return ((await readText(recoveryKeyFile)) ?? '').trim()
    } catch {
      const reported = (await readText(problem))?.trim()
      throw new KeyError(reported === 'wrong_secret' || reported === 'tpm_refused' ? reported : 'failed')
    } finally {
      for (const path of [secretFile, problem, recoveryKeyFile]) await remove(path)
    }
  }

  return {
    async read() {
      const [boot, system, tpm, optionRoms, state, local] = await Promise.all([
        secureBoot(),
        readSystem(certificate),
        readTpm(),
        readOptionRoms(),
        volume('state'),
        volume('local'),
      ])
      return { secureBoot: boot, system, tpm, optionRoms, volumes: [state, local] }
    },
    async bindTpm(_hostId, secret) {
      await change('bind-tpm', secret)
    },
    async renewRecoveryKey(_hostId, secret) {
      const key = await change('renew-recovery-key', secret)
      if (key === '') throw new KeyError('failed')
      return key
    },
    async confirmRecoveryKey(_hostId, recoveryKey) {
      await change('confirm-recovery-key', recoveryKey)
    },
    async enrolKeys() {
      await enrol()
    },
  }
}
