"""See libraries.sh."""
import anthropic
import openai
from pymacaroons import Macaroon

from gateway.household import engine, machine
from lab import check, enr, expect, main
from keys.clients import add_key, await_key, narrow, succeeds

MESSAGES = [{"role": "user", "content": "Hello!"}]


def narrowed(key, caveat):
    return Macaroon.deserialize(key).add_first_party_caveat(caveat).serialize()


def raised_by(call):
    try:
        call()
    except (openai.APIError, anthropic.APIError) as error:
        return type(error).__name__


@check
def other_libraries_narrow_and_use_a_key(lab):
    admin, node = machine(lab, "admin", engine(lab, models=["m", "other"])), machine(lab, "laptop")
    key = add_key(admin, "anna")
    held, url = narrowed(key, "models = m"), f"http://127.0.0.1:{node.gateway}"
    await_key(node, held, 200)
    expect(held == narrow(key, "--models", "m"), "pymacaroons computes another key")
    expect(succeeds(enr("key", "inspect", held)) == "models = m", "inspect cannot read the key")

    def errors(api_key, model="m"):
        first = openai.OpenAI(base_url=url + "/v1", api_key=api_key, max_retries=0)
        second = anthropic.Anthropic(base_url=url, api_key=api_key, max_retries=0)
        return {raised_by(lambda: first.chat.completions.create(model=model, messages=MESSAGES)),
                raised_by(lambda: second.messages.create(model=model, messages=MESSAGES, max_tokens=9))}
    third_party = Macaroon.deserialize(key).add_third_party_caveat("elsewhere", "secret", "id").serialize()
    for api_key, model, error in [(held, "m", None), (held, "other", "PermissionDeniedError"),
                                  (narrowed(key, "tokens-per-day = 0"), "m", "RateLimitError"),
                                  (narrowed(key, "weekday = monday"), "m", "AuthenticationError"),
                                  (third_party, "m", "AuthenticationError")]:
        expect(errors(api_key, model) == {error}, f"{errors(api_key, model)} instead of {error}")
    succeeds(node.enr("key", "report", "anna"))
    expect(errors(held) == {"AuthenticationError"}, "a reported key works")


main()
