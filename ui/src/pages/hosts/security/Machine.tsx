import type { Host, HostSecurity } from '../../../../../mgmt/api-types.ts'
import { isRestartDue } from '../../../../../mgmt/src/host/security/security.rules.ts'
import { Card } from '../../../ui/Card.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { EnrolKeys } from './EnrolKeys.tsx'
import { commonName, REGISTERS, SECURE_BOOT, SHIM, SYSTEM } from './security-labels.ts'

const BINDING = {
  none: { tone: 'neutral', label: 'Not bound' },
  working: { tone: 'ok', label: 'Bound' },
  broken: { tone: 'warn', label: 'Bound to another TPM or boot state' },
} as const

function SignedBy({ signedBy }: Pick<HostSecurity['system'], 'signedBy'>) {
  if (signedBy === null) return 'Unsigned'
  return (
    <>
      {commonName(signedBy.subject)}
      <CopyText text={signedBy.fingerprint256} label="fingerprint of the key" wrap />
    </>
  )
}

/** TPM measurements, to compare boots or machines. */
function Registers({ tpm }: Pick<HostSecurity, 'tpm'>) {
  return (
    <ul className="flex flex-col gap-1.5">
      {tpm?.registers.map(({ index, sha256 }) => (
        <li key={index}>
          <span className="text-ink-2">
            PCR {index}, {REGISTERS[index] ?? 'other'}
          </span>
          <CopyText text={sha256} label={`PCR ${index}`} wrap />
        </li>
      ))}
    </ul>
  )
}

/** Secure Boot, verification of the running system, and TPM. */
export function Machine({ host, security }: { host: Host; security: HostSecurity }) {
  const { secureBoot, system, tpm, tpmBinding, optionRoms } = security
  return (
    <Card title="Platform">
      <div className="flex flex-col gap-3">
        {isRestartDue(security) && (
          <Notice tone="info" title="Restart the host to enable Secure Boot">
            The firmware has the keys of this system and uses them from the next boot on. If the status is not “On”
            then, turn Secure Boot on in the firmware setup.
          </Notice>
        )}
        <PropertiesTable
          items={[
            { label: 'Secure Boot', value: <StateBadge {...SECURE_BOOT[secureBoot]} /> },
            { label: 'Running system', value: <StateBadge {...SYSTEM[system.state]} /> },
            { label: 'Signed by', value: <SignedBy signedBy={system.signedBy} /> },
            { label: 'Key enrolled in shim', value: SHIM[system.shim ?? 'unused'] },
            { label: 'Key enrolled in firmware', value: system.enrolled ? 'Yes' : 'No' },
            { label: 'Option ROMs', value: optionRoms ? optionRoms.join(', ') || 'None' : 'Not reported' },
            { label: 'TPM', value: tpm === null ? 'None found' : `Version ${tpm.version}` },
            { label: 'Measured boot', value: system.measured ? 'The kernel image was measured' : 'No' },
            ...(tpm && tpm.registers.length > 0 ? [{ label: 'Measured', value: <Registers tpm={tpm} /> }] : []),
            { label: 'Encryption', value: <StateBadge {...BINDING[tpmBinding]} wrap /> },
          ]}
        />
        <EnrolKeys host={host} security={security} />
      </div>
    </Card>
  )
}
