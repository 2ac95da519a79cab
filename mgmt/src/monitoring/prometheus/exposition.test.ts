import { expect, it } from 'vitest'
import { exposition, rendered } from './exposition.rules.ts'

it('values are written with escaped labels, and unknown ones are left out', () => {
  const text = exposition([
    {
      name: 'a_bytes',
      type: 'gauge',
      help: 'Bytes.',
      samples: [
        { labels: { name: 'a "b" \\ c\nd' }, value: 1.5e21 },
        { labels: { name: 'unknown' }, value: undefined },
        { labels: {}, value: 0 },
      ],
    },
    { name: 'b_total', type: 'counter', help: 'Nothing is known.', samples: [{ labels: {}, value: Number.NaN }] },
  ])
  expect(text.join('')).toBe(
    [
      '# HELP a_bytes Bytes.',
      '# TYPE a_bytes gauge',
      'a_bytes{name="a \\"b\\" \\\\ c\\nd"} 1.5e+21',
      'a_bytes 0',
      '',
    ].join('\n'),
  )
})

it('the parts of a family are written together, under one heading', () => {
  const part = (name: string, vm: string) =>
    rendered({ name, type: 'gauge', help: 'Help.', samples: [{ labels: { vm }, value: 1 }] })
  const lines = exposition([part('a', 'web'), part('b', 'web'), part('a', 'db')])
    .join('')
    .split('\n')
  expect(lines.slice(0, 5)).toEqual([
    '# HELP a Help.',
    '# TYPE a gauge',
    'a{vm="web"} 1',
    'a{vm="db"} 1',
    '# HELP b Help.',
  ])
})
