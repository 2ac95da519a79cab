import type { QueryKey } from '@tanstack/react-query'
import type { LucideIcon } from 'lucide-react'
import type { ComponentType } from 'react'
import type { Vm } from '../../../mgmt/api-types.ts'
import type { Permission } from '../../../mgmt/src/core/api/permissions.ts'
import type { ConfirmRequest } from '../stores/confirm.ts'

export type Named = { id: string; name: string }

/** What actions need to know besides their object. */
export type Inventory = {
  /** In this cluster, or at another site. */
  hasOtherHosts: boolean
  hasOtherPools: boolean
  hasProjects?: boolean
  vm: (id: string | undefined) => Vm | undefined
  /** Whether a member of the cluster is not responding. */
  isLost: (hostId: string) => boolean
  /** Why the user's role lacks a permission; null when it has it. */
  denied: (permission: Permission) => string | null
}

export type DialogProps<T> = {
  /** Those for which the action is possible; `item` is the first of them. */
  items: readonly T[]
  item: T
  /** How many others were selected. */
  skipped: number
  /** The host or pool to preselect. */
  targetId: string | undefined
  onClose: () => void
  /** Call it when the work has been requested. */
  onDone: () => void
}

/** A request has to say whether it can do harm, so that none interrupts a guest with a single click. */
export type Request<T> = {
  run: (item: T) => Promise<unknown>
  /** Asks what depends on all the items together. Resolves with what to run instead, or with undefined to cancel. */
  prepare?: (items: readonly T[]) => Promise<((item: T) => Promise<unknown>) | undefined>
  /** The message, before the name: "Starting". */
  done: string
} & (
  | {
      /** Asked first. `what` is a name or a count. */
      question: (what: string, item: T) => Omit<ConfirmRequest, 'action'>
      harmless?: never
    }
  | {
      /** It interrupts nothing and loses nothing: for a single object, or even for a whole selection. */
      harmless: 'singly' | 'always'
      question?: never
    }
)

/** Something that a user can do to an object. It opens a page, opens a dialog, or sends a request. */
export type Action<T> = {
  label: string
  icon: LucideIcon
  /** The word between the label and a name in the palette: "Take snapshot of web-1". */
  joint?: string
  /** Other verbs for it in the palette, in lower case. */
  synonyms?: readonly string[]
  /** What may follow "to" in the palette. */
  target?: 'hosts' | 'pools'
  permission?: Permission
  danger?: true
  /** Also offered for a selection: as a button of its bar, or in its menu. */
  selection?: 'button' | 'menu'
  /** False leaves it out of menus, such as Start for a running VM. */
  applies?: (item: T, inventory: Inventory) => boolean
  /** Why it is not possible now. */
  whyNot?: (item: T, inventory: Inventory) => string | null | undefined
  /** The dry run of a removal, which is sent before the question or the dialog for a single object. */
  dryRun?: (item: T) => Promise<unknown>
} & ({ href: (item: T) => string } | { dialog: () => Promise<ComponentType<DialogProps<T>>> } | Request<T>)

/** All actions for one kind of object. */
export type Catalog<T extends Named> = {
  kind: 'vms' | 'hosts' | 'pools' | 'volumes'
  /** In counts: "3 virtual machines", and in short messages: "3 VMs". */
  noun: string
  shortNoun: string
  /** In the order of menus, which draw a line between sections. */
  sections: readonly (readonly Action<T>[])[]
  /** Queries that its requests change. */
  refresh: readonly QueryKey[]
}

export const applies = <T>(action: Action<T>, item: T, inventory: Inventory): boolean =>
  action.applies?.(item, inventory) ?? true

/** Why the user cannot do this now; null when they can. */
export const reasonAgainst = <T>(action: Action<T>, item: T, inventory: Inventory): string | null =>
  (action.permission && inventory.denied(action.permission)) ??
  action.whyNot?.(item, inventory) ??
  (applies(action, item, inventory) ? null : 'Not possible in its current state')
