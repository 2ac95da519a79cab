import type { InstallationAnswers, InstallationDisk, InstallationPlan } from '../../../../mgmt/api-types.ts'
import { hostNameProblem } from '../cluster/host-name.ts'
import { configOf, draftOf, type ManagementDraft, whyNotSubmit } from '../hosts/network/management-form.ts'
import { serversOf } from '../hosts/time/time-form.ts'
import { passwordProblem } from '../login/password-rules.ts'

export type Policy = InstallationDisk['policies'][number]

/** The user's settings so far. */
export interface InstallDraft {
  disk: string
  /** The second disk of the mirror; empty for none. */
  mirror: string
  policy: Policy | null
  encryption: 'none' | 'tpm' | 'passphrase'
  passphrase: string
  passphraseRepeated: string
  network: ManagementDraft
  hostName: string
  /** Id of the layout; empty for the current one, or US. */
  keyboard: string
  timeZone: string
  /** As typed. */
  timeServers: string
  password: string
  passwordRepeated: string
}

export const STEPS = [
  { id: 'disk', label: 'Disk' },
  { id: 'encryption', label: 'Encryption' },
  { id: 'network', label: 'Network and name' },
  { id: 'administrator', label: 'Administrator' },
  { id: 'plan', label: 'Plan' },
] as const
export type StepId = (typeof STEPS)[number]['id']

export const emptyDraft = (): InstallDraft => ({
  disk: '',
  mirror: '',
  policy: null,
  encryption: 'none',
  passphrase: '',
  passphraseRepeated: '',
  network: draftOf({ method: 'dhcp' }),
  hostName: '',
  keyboard: '',
  timeZone: 'UTC',
  timeServers: '',
  password: '',
  passwordRepeated: '',
})

/** Selects a disk; when there is only one option for its data, that is selected too. */
export function withDisk(draft: InstallDraft, disk: InstallationDisk): InstallDraft {
  const [only, ...others] = disk.policies
  return {
    ...draft,
    disk: disk.path,
    mirror: draft.mirror === disk.path ? '' : draft.mirror,
    policy: others.length === 0 && only === 'refuse' ? only : null,
    encryption: 'none',
  }
}

/** For another attempt: the content of the disks has changed, the other settings are kept. */
export const withoutDisk = (draft: InstallDraft): InstallDraft => ({ ...draft, disk: '', mirror: '', policy: null })

/** Whether a mirror disk can be chosen: a disk whose data is kept cannot be converted to a mirror. */
export const allowsMirror = ({ policy }: InstallDraft): boolean => policy === 'refuse' || policy === 'wipe'

/** The selected second disk, while there can be one. */
export const mirrorOf = (draft: InstallDraft, disks: readonly InstallationDisk[]): InstallationDisk | undefined =>
  allowsMirror(draft) ? disks.find(({ path }) => path === draft.mirror && path !== draft.disk) : undefined

/** The steps: a repair changes no settings, and kept data keeps its encryption. */
export function stepsFor({ policy }: InstallDraft, disk: InstallationDisk | undefined): StepId[] {
  if (policy === 'repair') return ['disk', 'plan']
  const skipEncryption = policy === 'keep-data' && disk?.encrypted !== true
  return STEPS.map(({ id }) => id).filter(id => id !== 'encryption' || !skipEncryption)
}

function whyNotEncrypt(draft: InstallDraft, disk: InstallationDisk | undefined): string | null {
  const keeps = draft.policy === 'keep-data' && disk?.encrypted === true
  if (draft.encryption === 'none') return keeps ? 'Choose how to unlock the existing data' : null
  if (draft.encryption === 'tpm') return null
  if (draft.passphrase === '') return 'Type the passphrase'
  if (draft.passphrase.length < 12) return 'Use 12 characters or more for the passphrase'
  return keeps || draft.passphrase === draft.passphraseRepeated ? null : 'The passphrases do not match'
}

/** Why the user cannot continue from a step; null when they can. The plan reports problems that only the host knows. */
export function whyNotNext(step: StepId, draft: InstallDraft, disk: InstallationDisk | undefined): string | null {
  switch (step) {
    case 'disk':
      if (disk === undefined) return 'Choose a disk'
      return disk.unsuitable ?? (draft.policy === null ? 'Choose what to do with the existing data' : null)
    case 'encryption':
      return whyNotEncrypt(draft, disk)
    case 'network':
      // Unlike a change, an installation may keep all defaults.
      return whyNotSubmit(draft.network, { method: 'dhcp', vlan: -1 }) ?? hostNameProblem(draft.hostName, false) ?? null
    case 'administrator': {
      const required = draft.password !== '' || draft.passwordRepeated !== ''
      return passwordProblem(draft.password, draft.passwordRepeated, required)?.message ?? null
    }
    case 'plan':
      return null
  }
}

/** The settings in the format of the API; empty ones are omitted. */
export function answersOf(
  draft: InstallDraft,
  disk: InstallationDisk,
  mirror: InstallationDisk | undefined,
): InstallationAnswers {
  const { policy, encryption, passphrase, hostName, keyboard, timeZone, password } = draft
  const servers = serversOf(draft.timeServers)
  const chosen = ({ path, removable }: InstallationDisk) => ({ path, removable })
  // One policy for both disks: the user has confirmed that the second is erased.
  const wipe = mirror !== undefined && mirror.holds !== 'nothing' ? 'wipe' : (policy ?? 'refuse')
  const disks = { system: chosen(disk), ...(mirror === undefined ? {} : { mirror: chosen(mirror) }), wipe }
  if (policy === 'repair') return { version: 1, disks }
  return {
    version: 1,
    disks,
    network: configOf(draft.network),
    timeZone,
    encryption: encryption === 'passphrase' ? { mode: encryption, passphrase } : { mode: encryption },
    ...(hostName === '' ? {} : { hostName }),
    ...(keyboard === '' ? {} : { keyboard }),
    ...(servers.length === 0 ? {} : { ntp: { servers } }),
    ...(password === '' ? {} : { administrator: { password } }),
  }
}

type Mode = NonNullable<InstallationPlan['plan']>['mode']

/** The confirmation before anything is written. */
export function confirmationOf(mode: Mode, disk: InstallationDisk, mirror: InstallationDisk | undefined) {
  const disks = mirror === undefined ? [disk] : [disk, mirror]
  const names = disks.map(({ path }) => path).join(' and ')
  const erased = mode === 'install' ? disks.filter(({ holds }) => holds !== 'nothing') : []
  const fate = {
    install: `${disks.length === 1 ? 'The disk' : 'Both disks'} will be written to.`,
    reinstall: 'The system is reinstalled with your settings. Virtual machines are kept.',
    repair: 'The system is reinstalled. Settings and virtual machines are kept.',
  }[mode]
  return {
    title: mode === 'repair' ? `Repair ${names}?` : `Install on ${names}?`,
    message:
      erased.length > 0
        ? erased.map(({ path, contents }) => `EVERYTHING on ${path} will be lost: ${contents}.`).join(' ')
        : `${fate} Leave the machine on until it is done.`,
    action: mode === 'repair' ? 'Repair' : 'Install',
  }
}

/** The step that a refused field belongs to. */
export function stepOf(field: string): StepId {
  if (/^network|^hostName|^keyboard|^timeZone|^ntp/.test(field)) return 'network'
  if (field.startsWith('encryption')) return 'encryption'
  if (field.startsWith('administrator')) return 'administrator'
  return 'disk'
}
