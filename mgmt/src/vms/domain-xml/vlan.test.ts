import { expect, it } from 'vitest'
import { el, parseXml, writeXml } from '../../core/lib/xml.ts'
import { vlanElement, vlanIn } from './vlan.ts'

it.each([null, 0, 7, '10', '0,10,20-30', '2-4094'])('the VLAN %j of an adapter is read as it was written', vlan => {
  expect(vlanIn(parseXml(writeXml(el('interface', {}, vlanElement(vlan)))))).toBe(vlan)
})
