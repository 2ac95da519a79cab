import { describe, expect, it } from 'vitest'
import { ONLY_DEFAULT } from '../../model/projects/tag-projects.rules.ts'
import { judgeHost, type LocatedVm, problemsOf, type Rule } from './affinity.rules.ts'
import type { PlacementRuleConfig } from './affinity.schema.ts'

const HOSTS = new Map(['a', 'b', 'c'].map(id => [id, `host-${id}`]))
const vm = (id: string, hostId: string, more: Partial<LocatedVm> = {}): LocatedVm => ({
  id,
  name: id,
  tags: ['web'],
  hostId,
  isOn: true,
  ...more,
})
const rule = (type: PlacementRuleConfig['type'], more: Partial<PlacementRuleConfig> = {}): Rule => ({
  id: type,
  name: `Rule ${type}`,
  config: { type, strength: 'must', enabled: true, vmIds: [], tags: ['web'], hostIds: [], ...more },
})

describe('a host for a VM', () => {
  const judge = (rules: Rule[], hostId: string, vms: LocatedVm[], of = vm('new', '')) =>
    judgeHost(of, hostId, rules, vms)

  it('compares tags without regard to case', () => {
    expect(judge([rule('apart')], 'a', [vm('web-1', 'a', { tags: ['WEB'] })]).refusal).toContain('keeps them apart')
  })

  it('has none of those that a rule keeps apart from it', () => {
    const vms = [vm('web-1', 'a'), vm('db', 'b', { tags: [] }), vm('web-2', 'c', { isOn: false })]
    expect(judge([rule('apart')], 'a', vms)).toEqual({
      refusal: 'has "web-1", and the rule "Rule apart" keeps them apart',
      broken: 1,
      later: 0,
    })
    expect(judge([rule('apart')], 'b', vms)).toEqual({ broken: 0, later: 0 })
    expect(judge([rule('apart')], 'c', vms)).toEqual({ broken: 0, later: 1 })
    expect(judge([rule('apart', { strength: 'should' })], 'a', vms)).toEqual({ broken: 1, later: 0 })
    expect(judge([rule('apart', { enabled: false })], 'a', vms)).toEqual({ broken: 0, later: 0 })
    expect(judge([rule('apart')], 'a', vms, vm('web-1', 'a'))).toEqual({ broken: 0, later: 0 })
  })

  it('is not taken away by a VM of another project that has the same tag', () => {
    const rules = [rule('apart', { tagProjects: ONLY_DEFAULT })]
    const vms = [vm('web-1', 'a'), vm('customer', 'b', { projectId: 'shop' })]
    expect(['a', 'b'].map(hostId => judge(rules, hostId, vms).broken)).toEqual([1, 0])
    expect(judge(rules, 'a', vms, vm('new', '', { projectId: 'shop' })).broken).toBe(0)
  })

  it('has those that a rule keeps together with it', () => {
    const vms = [vm('app-1', 'a'), vm('app-2', 'b', { isOn: false })]
    expect(judge([rule('together')], 'a', vms)).toEqual({ broken: 0, later: 0 })
    expect(judge([rule('together')], 'b', vms)).toMatchObject({ refusal: expect.stringContaining('"app-1"') })
    expect(judge([rule('together')], 'b', [])).toEqual({ broken: 0, later: 0 })
  })

  it('may be another one than that of the others, so that all can move one after another', () => {
    const vms = [vm('app-1', 'a'), vm('app-2', 'a')]
    expect(judge([rule('together')], 'b', vms, vm('app-1', 'a'))).toEqual({ broken: 0, later: 0 })
    const after = [vm('app-1', 'b'), vm('app-2', 'a')]
    expect(judge([rule('together')], 'b', after, vm('app-2', 'a'))).toEqual({ broken: 0, later: 0 })
    expect(judge([rule('together')], 'c', after, vm('app-2', 'a'))).toMatchObject({ broken: 1 })
  })

  it('is one that a rule names', () => {
    const only = rule('hosts', { tags: [], vmIds: ['db'], hostIds: ['b'] })
    expect(judge([only], 'a', [], vm('db', 'a'))).toMatchObject({ refusal: 'is not allowed by the rule "Rule hosts"' })
    expect(judge([only], 'b', [], vm('db', 'a'))).toEqual({ broken: 0, later: 0 })
    expect(judge([only], 'a', [], vm('other', 'a'))).toEqual({ broken: 0, later: 0 })
  })
})

describe('a violated rule says why, and what to do', () => {
  const problems = (one: Rule, vms: LocatedVm[], more: Rule[] = []) =>
    problemsOf(one, [one, ...more], vms, HOSTS).map(({ reason, advice }) => `${reason} ${advice}`)

  it('for VMs that share a host', () => {
    const vms = [vm('web-2', 'a'), vm('web-1', 'a'), vm('web-3', 'b'), vm('web-4', 'b', { isOn: false })]
    expect(problems(rule('apart'), vms)).toEqual([
      'web-1 and web-2 are on the same host: host-a. Migrate them to different hosts.',
    ])
    expect(problems(rule('apart', { enabled: false }), vms)).toEqual([])
    expect(problems(rule('apart'), [...vms, vm('web-5', 'c')])).toEqual([
      expect.stringContaining('The cluster has only 3 hosts.'),
    ])
  })

  it('for VMs that do not share a host, or are on a wrong one', () => {
    expect(problems(rule('together'), [vm('x', 'a'), vm('y', 'b'), vm('z', 'b')])).toEqual([
      'They are on different hosts: x on host-a; y and z on host-b. Migrate them to the same host.',
    ])
    expect(problems(rule('hosts', { hostIds: ['b', 'c', 'gone'] }), [vm('x', 'a'), vm('y', 'b')])).toEqual([
      'x is on host-a. Migrate to host-b or host-c.',
    ])
    expect(problems(rule('hosts', { hostIds: ['gone'] }), [])).toEqual([
      'None of its hosts is in the cluster. Choose other hosts for it.',
    ])
  })

  it('for rules that contradict each other', () => {
    const vms = [vm('x', 'a'), vm('y', 'a')]
    expect(problems(rule('together'), vms, [rule('apart')])).toEqual([
      'The rule "Rule apart" requires the opposite for x and y. Change or delete one of the two rules.',
    ])
    expect(problems(rule('together'), vms, [rule('apart', { enabled: false })])).toEqual([])
  })
})
