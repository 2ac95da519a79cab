import { useQueryClient } from '@tanstack/react-query'
import { useLocation } from '@tanstack/react-router'
import { CircleHelp, LogOut, Monitor, Moon, Sun, UserRound } from 'lucide-react'
import { useSession } from '../api/can.ts'
import { api, setCsrfToken } from '../api/client.ts'
import { useNavigateTo } from '../components/Link.tsx'
import { useAction } from '../components/useAction.ts'
import { useStore } from '../stores/create-store.ts'
import { setTheme, type Theme, themeStore } from '../stores/theme.ts'
import { mayLeave, unsavedStore } from '../stores/unsaved.ts'
import { IconButton } from '../ui/IconButton.tsx'
import { Menu, MenuItem, MenuLabel, MenuSeparator } from '../ui/Menu.tsx'
import { paths } from '../util/paths.ts'
import { helpFor } from './help-topics.ts'

const THEMES: readonly { theme: Theme; label: string; icon: typeof Sun }[] = [
  { theme: 'system', label: 'System', icon: Monitor },
  { theme: 'light', label: 'Light', icon: Sun },
  { theme: 'dark', label: 'Dark', icon: Moon },
]

/** Ends the session and clears all cached data. */
export function useLogout() {
  const client = useQueryClient()
  const go = useNavigateTo()
  const logout = useAction({
    title: 'Log out',
    run: () => api('DELETE', '/session'),
    onSuccess: () => {
      setCsrfToken(undefined)
      unsavedStore.set([])
      client.clear()
      go(paths.login())
    },
  })
  return async () => {
    if (await mayLeave()) logout.mutate()
  }
}

/** The user's account, Help, theme and logout. */
export function UserMenu() {
  const session = useSession()
  const theme = useStore(themeStore)
  const logout = useLogout()
  const help = useLocation({ select: ({ pathname }) => helpFor(pathname) })
  const go = useNavigateTo()
  return (
    <Menu trigger={<IconButton label="Account" icon={<UserRound />} side="bottom" />}>
      <MenuLabel>
        {session?.username} {session?.role !== 'none' && `· ${session?.role}`}
      </MenuLabel>
      <MenuItem icon={<UserRound />} onSelect={() => go(paths.account())}>
        Account
      </MenuItem>
      <MenuItem icon={<CircleHelp />} onSelect={() => go(help)}>
        Help
      </MenuItem>
      <MenuSeparator />
      <MenuLabel>Theme</MenuLabel>
      {THEMES.map(({ theme: each, label, icon: Icon }) => (
        <MenuItem
          key={each}
          icon={<Icon />}
          onSelect={() => setTheme(each)}
          trailing={each === theme ? '✓' : undefined}
        >
          {label}
        </MenuItem>
      ))}
      <MenuSeparator />
      <MenuItem icon={<LogOut />} onSelect={logout}>
        Log out
      </MenuItem>
    </Menu>
  )
}
