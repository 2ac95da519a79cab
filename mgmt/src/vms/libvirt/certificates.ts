import { certificatesOf, signatureListOf } from '../../system/machine/efi-signatures.parse.ts'
import type { VariableStore } from '../secure-boot/variable-store.parse.ts'

const KEK = 'KEK-61dfe48bca93d211aa0d00e098032b8c'
const DB = 'db-cbb219d73a3d9645a3bcdad00e67656f'
const MICROSOFT = Buffer.from('bd9afa775903324dbd6028f4e78f784b', 'hex')

/** Microsoft's certificates of 2023, with those that they succeed. */
export const SUCCESSORS = [
  { key: KEK, name: 'Microsoft Corporation KEK 2K CA 2023', succeeds: 'Microsoft Corporation KEK CA 2011' },
  { key: DB, name: 'Windows UEFI CA 2023', succeeds: 'Microsoft Windows Production PCA 2011' },
  { key: DB, name: 'Microsoft UEFI CA 2023', succeeds: 'Microsoft Corporation UEFI CA 2011' },
] as const

interface Certificate {
  /** The variable that it belongs in. */
  key: string
  name: string
  der: Buffer
}

const certificatesIn = ({ variables }: VariableStore, key: string): Buffer[] =>
  variables.flatMap(variable => (variable.key === key ? certificatesOf(variable.data) : []))

/**
 * The certificates of `template` that a VM lacks. One counts only if the VM trusts its predecessor: a guest with keys of
 * its own must not begin to trust Microsoft.
 */
export function missingCertificates(own: VariableStore, template: VariableStore): Certificate[] {
  return SUCCESSORS.flatMap(({ key, name, succeeds }) => {
    const named = (subject: string) => {
      const der = certificatesIn(template, key).find(each => each.includes(subject))
      if (der === undefined) throw new Error(`the UEFI variables for new VMs lack the certificate ${subject}`)
      return der
    }
    const isTrusted = (der: Buffer) => certificatesIn(own, key).some(each => each.equals(der))
    return isTrusted(named(succeeds)) && !isTrusted(named(name)) ? [{ key, name, der: named(name) }] : []
  })
}

export const withCertificates = (store: VariableStore, added: readonly Certificate[]): VariableStore => ({
  ...store,
  variables: store.variables.map(variable => {
    const lists = added.filter(({ key }) => key === variable.key).map(({ der }) => signatureListOf(der, MICROSOFT))
    return { ...variable, data: Buffer.concat([variable.data, ...lists]) }
  }),
})
