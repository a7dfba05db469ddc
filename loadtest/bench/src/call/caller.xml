<?xml version="1.0" encoding="UTF-8"?>
<!--
  A caller of the bench: is answered, waits, talks until the agent hangs up. Says nothing and does not listen: what is sent
  to AUDIO_PORT is dropped there. Hangs up itself after -recv_timeout ms, which is then a call that failed.

  sipp -sf bench_caller.xml -s DIALLED -key audio_port AUDIO_PORT -recv_timeout STAY_MS -r RATE -rp PERIOD_MS -m CALLS HOST:PORT
-->
<scenario name="bench caller">
  <send retrans="500">
    <![CDATA[
INVITE sip:[service]@[remote_ip]:[remote_port] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch];rport
Max-Forwards: 70
From: <sip:+493023125999@[local_ip]:[local_port]>;tag=[pid]c[call_number]
To: <sip:[service]@[remote_ip]:[remote_port]>
Call-ID: [call_id]
CSeq: 1 INVITE
Contact: <sip:caller@[local_ip]:[local_port];transport=[transport]>
Allow: INVITE, ACK, BYE, CANCEL, OPTIONS
Content-Type: application/sdp
Content-Length: [len]

v=0
o=- 1 1 IN IP[local_ip_type] [local_ip]
s=-
c=IN IP[media_ip_type] [media_ip]
t=0 0
m=audio [audio_port] RTP/AVP 0
a=rtpmap:0 PCMU/8000
a=ptime:20
a=sendrecv
]]>
  </send>
  <recv response="100" optional="true" timeout="20000"/>
  <recv response="180" optional="true" timeout="20000"/>
  <recv response="200" rrs="true" timeout="20000"/>
  <send>
    <![CDATA[
ACK [next_url] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch];rport
Max-Forwards: 70
[routes]
From: <sip:+493023125999@[local_ip]:[local_port]>;tag=[pid]c[call_number]
To: <sip:[service]@[remote_ip]:[remote_port]>[peer_tag_param]
Call-ID: [call_id]
CSeq: 1 ACK
Content-Length: 0

]]>
  </send>
  <recv request="BYE" ontimeout="hang_up"/>
  <send next="over">
    <![CDATA[
SIP/2.0 200 OK
[last_Via:]
[last_From:]
[last_To:]
[last_Call-ID:]
[last_CSeq:]
Content-Length: 0

]]>
  </send>
  <label id="hang_up"/>
  <send retrans="500">
    <![CDATA[
BYE [next_url] SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch];rport
Max-Forwards: 70
[routes]
From: <sip:+493023125999@[local_ip]:[local_port]>;tag=[pid]c[call_number]
To: <sip:[service]@[remote_ip]:[remote_port]>[peer_tag_param]
Call-ID: [call_id]
CSeq: 2 BYE
Content-Length: 0

]]>
  </send>
  <recv response="481" optional="true" next="over" timeout="20000"/>
  <recv response="200" timeout="20000"/>
  <label id="over"/>
  <timewait milliseconds="200"/>
</scenario>
