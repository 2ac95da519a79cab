import { type BondMode, bondModeOf } from '../../../../../installer/bond.labels.ts'
import type { ManagementConfig } from '../../../../../mgmt/api-types.ts'

/** Form values of the management network. */
export interface ManagementDraft {
  method: 'dhcp' | 'static'
  over: 'automatic' | 'card' | 'bond'
  card: string
  mode: BondMode
  cards: readonly string[]
  vlan: string
  /** Separated by spaces or commas. */
  addresses: string
  gateway: string
  gateway6: string
  dns: string
}

/** Splits a text at spaces, commas and line breaks. */
export const splitList = (text: string): string[] => text.split(/[\s,]+/).filter(word => word !== '')

/** Form values for a config. */
export function draftOf(config: ManagementConfig): ManagementDraft {
  const fixed = config.method === 'static' ? config : undefined
  return {
    method: config.method,
    over: config.bond !== undefined ? 'bond' : config.card !== undefined ? 'card' : 'automatic',
    card: config.card ?? '',
    mode: config.bond === undefined ? 'active-backup' : bondModeOf(config.bond),
    cards: config.bond?.cards ?? [],
    vlan: config.vlan === undefined ? '' : String(config.vlan),
    addresses: fixed?.addresses.join(' ') ?? '',
    gateway: fixed?.gateway ?? '',
    gateway6: fixed?.gateway6 ?? '',
    dns: fixed?.dns.join(' ') ?? '',
  }
}

/** Converts the form for the API, which validates it. */
export function configOf(draft: ManagementDraft): ManagementConfig {
  const { method, over, card, mode, cards, vlan, addresses, gateway, gateway6, dns } = draft
  const link = {
    ...(over === 'card' ? { card } : {}),
    ...(over === 'bond' ? { bond: { mode, cards: [...cards] } } : {}),
    ...(vlan.trim() === '' ? {} : { vlan: Number(vlan) }),
  }
  if (method === 'dhcp') return { method, ...link }
  return {
    method,
    ...link,
    addresses: splitList(addresses),
    dns: splitList(dns),
    ...(gateway.trim() === '' ? {} : { gateway: gateway.trim() }),
    ...(gateway6.trim() === '' ? {} : { gateway6: gateway6.trim() }),
  }
}

/** Why the form cannot be submitted; null when it can. */
export function whyNotSubmit(draft: ManagementDraft, current: ManagementConfig): string | null {
  if (draft.over === 'card' && draft.card === '') return 'Select a network interface'
  if (draft.over === 'bond' && draft.cards.length < 2) return 'A bond needs two or more interfaces'
  if (draft.method === 'static' && splitList(draft.addresses).length === 0) return 'Enter an address'
  return JSON.stringify(configOf(draft)) === JSON.stringify(configOf(draftOf(current))) ? 'No changes to save' : null
}

/** The first error of a config field, including nested ones. */
export function errorOf(errors: Readonly<Record<string, string>>, field: string): string | undefined {
  const path = `config.${field}`
  return Object.entries(errors).find(([key]) => key === path || key.startsWith(`${path}.`))?.[1]
}
