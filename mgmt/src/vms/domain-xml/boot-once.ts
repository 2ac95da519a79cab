import { attribute, el, elements, find, parseXml, put, writeXml } from '../../core/lib/xml.ts'
import { BOOT_MENU_SECONDS } from '../power/boot-once.rules.ts'
import { alias, aliasOf } from './spec.ts'

export function withBootMenu(xml: string): string {
  const root = parseXml(xml)
  const os = find(root, 'os')
  if (os !== undefined) put(os, el('bootmenu', { enable: 'yes', timeout: BOOT_MENU_SECONDS * 1000 }))
  return writeXml(root)
}

/** The CD drive of a running domain, or its first connected adapter. `index` is its place in the boot order, -1 for none. */
export function bootDeviceIn(xml: string, type: 'cdrom' | 'network'): { alias: string; index: number } | undefined {
  const devices = find(parseXml(xml), 'devices')
  const device =
    type === 'cdrom'
      ? elements(devices, 'disk').find(each => aliasOf(each) === alias.cdrom)
      : elements(devices, 'interface').find(each => attribute(find(each, 'link'), 'state') !== 'down')
  return device && { alias: aliasOf(device), index: Number(attribute(find(device, 'boot'), 'order') ?? -1) }
}
