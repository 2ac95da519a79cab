import { expect, it } from 'vitest'
import { parseBlockedModules, parseModuleOptions } from './kernel-form.ts'

it.each([
  'e1000e.IntMode=1,1 e1000e.copybreak=0',
  '\uFEFFe1000e.IntMode=1,1\r\n\r\n e1000e.copybreak = 0\r\n',
  '# From the forum\noptions e1000e IntMode="1,1"\tcopybreak=0 # both ports',
  'e1000e\u00a0IntMode=1,1 copybreak=0',
])('takes module options as %j', text => {
  expect(parseModuleOptions(text)).toEqual(['e1000e.IntMode=1,1', 'e1000e.copybreak=0'])
})

it('drops no incomplete option', () => {
  expect(parseModuleOptions('e1000e\ncopybreak=0')).toEqual(['e1000e', 'copybreak=0'])
})

it.each(['mei, mei_me', 'blacklist mei\r\nblacklist mei_me\n', 'modprobe.blacklist=mei,mei_me'])(
  'takes blocked modules as %j',
  text => {
    expect(parseBlockedModules(text)).toEqual(['mei', 'mei_me'])
  },
)
