import { api } from '../../api/client.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { rememberNext } from '../../stores/initial-query.ts'
import { Button } from '../../ui/Button.tsx'

type Props = { provider: string; path: '/session/single-sign-on' | '/session/saml'; next: string }

/** Redirects to the provider's login page, which redirects back to ours. */
export function SingleSignOn({ provider, path, next }: Props) {
  const begin = useAction({
    title: 'Log in',
    quiet: true,
    run: () => api('GET', path),
    onSuccess: ({ url }) => {
      rememberNext(next)
      window.location.assign(url)
    },
  })
  return (
    <div className="mt-4 flex flex-col gap-4 border-t pt-4">
      <FormError error={begin.error} />
      <Button size="lg" busy={begin.isPending || begin.isSuccess} onClick={() => begin.mutate()}>
        Continue with {provider}
      </Button>
    </div>
  )
}
