import { expect, it } from 'vitest'
import { atSite, hrefElsewhere, siteIn } from './visited-site.ts'

it('finds the site in a path', () => {
  const found = ['/at/edge', '/at/shop.example/vms', '/vms', '/at/../vms', '/at/a%2Fb'].map(siteIn)
  expect(found).toEqual(['edge', 'shop.example', undefined, undefined, undefined])
})

it('keeps a link that another site has supplied below that site', () => {
  expect(atSite('edge', '/../%2e%2e/vms?tab=a')).toBe('/at/edge/vms?tab=a')
  expect(atSite('edge', 'https://other.example/')).toBe('/at/edge/https://other.example/')
})

it('logs in at home, and returns to the site', () => {
  expect(hrefElsewhere('edge', '/login?next=%2Fvms')).toBe('/login?next=%2Fat%2Fedge%2Fvms')
  expect(hrefElsewhere(undefined, '/at/edge/vms')).toBe('/at/edge/vms')
  expect(hrefElsewhere('edge', '/account?tab=tokens')).toBe('/account?tab=tokens')
  expect(hrefElsewhere('edge', '/vms')).toBeUndefined()
})
